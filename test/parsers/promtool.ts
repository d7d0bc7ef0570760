import { join } from 'node:path';
import { ImageWorkshop } from '../../lib/images/workshop';
import { DockerCommand } from '../../lib/rollout/agent/docker-command';
import { CommandResult, run } from '../../scripts/command';

const IMAGE = { kind: 'promtool', name: 'cdktf-brokers-test/promtool:forky', debian: 'forky' };
const workshop = new ImageWorkshop(new DockerCommand({}), {
  recipes: join(__dirname, 'images'),
  mirrors: {},
  print: console.log,
});

/** Runs Prometheus's `promtool` in `folder`. Builds its image the first time. */
export async function promtool(folder: string, ...words: readonly string[]): Promise<CommandResult> {
  const options = ['--rm', '--network=none', `--volume=${folder}:/files:ro`, '--workdir=/files'];
  return run('docker', ['run', ...options, await workshop.provide(IMAGE), 'promtool', ...words]);
}
