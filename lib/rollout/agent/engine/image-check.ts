import { NeededImage } from '../../../core/model/hosts/image-needs';
import { shellQuote, NO_NEW_PRIVILEGES } from '../../../core/node/container-options';
import { AgentError } from '../agent-error';
import { CommandResult, Engine, engineReason, TIMED_OUT } from './engine';
import { assertOpenFiles } from './open-files-check';

/** Exit codes of `docker run` for an entry point that cannot be executed, or is missing. */
const NO_ENTRY_POINT = [126, 127];
/** Exit codes that say nothing about an image, because the engine failed or did not answer. */
const ENGINE_FAILURE_CODES = [125, TIMED_OUT];
/** Docker does not flush the files of a new image. A container's root is on the same disk. */
const FLUSH = 'sync -f / || :';

/**
 * Runs an image, and checks that it has everything it needs, including its limit of open files.
 * Also flushes the image to disk.
 * Passes when the engine does not have the image or starts nothing, since this deploy may be the fix.
 * @param options options of `docker run` with which it must start. By default it has no network
 * @throws AgentError that lists what is missing from the image, or why it does not run
 */
export async function assertUsable(
  engine: Engine,
  { name, kind, needs, openFiles }: NeededImage,
  options?: readonly string[],
): Promise<void> {
  const script = Object.entries(needs)
    .map(([need, test]) => `(${test}) >/dev/null 2>&1 || echo ${shellQuote(need)}`)
    .concat(FLUSH)
    .join('\n');
  const run = (text: string, runOptions: readonly string[]): Promise<CommandResult> =>
    engine.run(['run', ...runOptions, '--no-healthcheck', '--entrypoint=/bin/sh', name, '-c', text]);
  const { code, stdout, stderr } = await run(script, options ?? defaultOptions(openFiles?.count));
  if (openFiles !== undefined && code !== 0 && code !== TIMED_OUT)
    await assertOpenFiles((text, count) => run(text, defaultOptions(count)), openFiles);
  if (ENGINE_FAILURE_CODES.includes(code) && options === undefined) return;
  if (code !== 0 && !NO_ENTRY_POINT.includes(code))
    throw new AgentError(`image ${name} does not run on this engine: ${engineReason(stderr)}`);
  const missing = code === 0 ? stdout.split('\n').filter((line) => line !== '') : ['/bin/sh'];
  if (missing.length === 0) return;
  throw new AgentError(
    `image ${name} cannot be used for ${kind}: it is missing ${missing.join(', ')}. Set images to another image, ` +
      'such as a Debian or Ubuntu variant, or one built from the images folder of this package.',
  );
}

function defaultOptions(openFiles: number | undefined): readonly string[] {
  const limit = openFiles === undefined ? [] : [`--ulimit=nofile=${openFiles}:${openFiles}`];
  return [
    '--rm',
    '--network=none',
    '--pull=never',
    '--user=0',
    `--security-opt=${NO_NEW_PRIVILEGES}`,
    ...limit,
  ];
}
