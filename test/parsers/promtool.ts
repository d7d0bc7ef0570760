import { CommandResult, run } from '../../scripts/command';

/** The test setup builds this image. */
const IMAGE = 'cdktf-brokers-test/promtool:forky';

/** Runs Prometheus's `promtool` in `folder`. */
export function promtool(folder: string, ...words: readonly string[]): Promise<CommandResult> {
  const options = ['--rm', '--network=none', `--volume=${folder}:/files:ro`, '--workdir=/files'];
  return run('docker', ['run', ...options, IMAGE, 'promtool', ...words]);
}
