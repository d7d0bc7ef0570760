import { NeededImage } from '../../core/model/image-needs';
import { shellWord } from '../../core/node/container-options';
import { AgentError, Engine, engineReason } from './engine';

/** Exit codes of `docker run` for an entry point that cannot be executed, or is missing. */
const NO_ENTRY_POINT = [126, 127];

/** Whether the engine has the image `name`. */
export async function hasImage(engine: Engine, name: string): Promise<boolean> {
  return (await engine.run(['image', 'inspect', '--format', '{{.Id}}', name])).code === 0;
}

/**
 * Runs an image that the engine has, without a network, and looks for all that it needs.
 * @throws AgentError naming all that the image lacks, or why it does not run
 */
export async function assertUsable(engine: Engine, { name, kind, needs }: NeededImage): Promise<void> {
  const script = Object.entries(needs)
    .map(([need, test]) => `(${test}) >/dev/null 2>&1 || echo ${shellWord(need)}`)
    .join('\n');
  const { code, stdout, stderr } = await engine.run([
    ...['run', '--rm', '--network=none', '--pull=never', '--user=0', '--no-healthcheck'],
    ...['--entrypoint=/bin/sh', name, '-c', script],
  ]);
  if (code !== 0 && !NO_ENTRY_POINT.includes(code))
    throw new AgentError(`image ${name} does not run on this engine: ${engineReason(stderr)}`);
  const lacking = code === 0 ? stdout.split('\n').filter((line) => line !== '') : ['/bin/sh'];
  if (lacking.length === 0) return;
  throw new AgentError(
    `image ${name} cannot be used for ${kind}: it lacks ${lacking.join(', ')}. Name another one in images, ` +
      'such as a variant on Debian or Ubuntu, or one built from the folder images of this package',
  );
}
