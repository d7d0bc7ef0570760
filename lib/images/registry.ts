/** The package's images in a user's registry. */
import { posix } from 'node:path';
import { AgentError } from '../rollout/agent/agent-error';
import { Engine, engineReason } from '../rollout/agent/engine/engine';
import { defaultArchitecture, hasImage, ArchitecturePuller, TRANSFER_SECONDS } from './architectures';
import { BuildSpec } from './build-spec';
import { isTagMissing, MISSING_OR_PRIVATE } from './pull-failure';
import { retryPull } from './pull-retries';
import { TransferredImage } from './wanted-image';

/** Returns the name of an image in `registry`, without the suffix for its CPU architecture. */
export function nameInRegistry(registry: string, order: Pick<BuildSpec, 'name'>): string {
  return `${registry}/${posix.basename(order.name)}`;
}

/** Whether the error output of a pull means that the registry does not have the image. */
export function isImageMissing(stderr: string, hasCredentials = true): boolean {
  return isTagMissing(stderr) || (hasCredentials && MISSING_OR_PRIVATE.test(stderr));
}

/** Returns the command that pushes the images of a stack. */
export function formatPushCommand(stack: string, registry: string): string {
  return `npx cdktf-brokers images ${stack} --push ${registry}`;
}

/**
 * Pulls an image that `images --push` has pushed for own servers, and resolves to its name on the engine.
 * @throws AgentError if it cannot be pulled
 */
export async function pullPushed(
  engine: Engine,
  image: TransferredImage,
  pulls: ArchitecturePuller,
  print: (line: string) => void,
): Promise<string> {
  const { pushCommand } = image;
  const { architecture } = pulls;
  const name = `${image.name}-${architecture}`;
  if (!(await hasImage(engine, name, architecture))) {
    print(`pulling ${name}`);
    const { code, stderr } = await retryPull(name, () => pulls.pull(name), print);
    const fix = isTagMissing(stderr) ? 'Push the images' : 'Run `docker login`, or push the images';
    if (code !== 0) {
      throw new AgentError(
        `${name} cannot be pulled: ${engineReason(stderr)}. ${fix}, and deploy again:\n  ${pushCommand} --architecture ${architecture}`,
      );
    }
  }
  return name;
}

/**
 * Pushes an image as `target`, unless the registry has that tag: machines may already run its content.
 * @param provide resolves to the image's name on the engine. It is called only for a missing tag
 * @returns whether it has pushed
 * @throws AgentError if the lookup or the push fails
 */
export async function pushIfMissing(
  engine: Engine,
  { target, architecture }: { readonly target: string; readonly architecture: string },
  provide: () => Promise<string>,
  print: (line: string) => void,
): Promise<boolean> {
  const platform = `--platform=linux/${architecture}`;
  // Unlike `docker manifest inspect`, a pull uses the engine's proxy and certificates, as the push does.
  const { code, stderr } = await engine.run(
    ['pull', '--quiet', platform, target],
    undefined,
    TRANSFER_SECONDS,
  );
  if (code === 0) {
    print(`${target}: not pushed, because the registry already has it`);
    return false;
  }
  if (!isImageMissing(stderr)) {
    throw new AgentError(
      `${target} was not pushed, because the registry did not say whether it has that tag: ${engineReason(stderr)}. ` +
        'Check the address, run `docker login`, and create the repository if the registry requires that',
    );
  }
  const built = await provide();
  await engine.require(['tag', built, target], `${built} cannot be tagged as ${target}`);
  print(`${target}: pushing ${built}`);
  // The containerd image store would push the engine's own architecture, if the image has that too.
  const options = (await defaultArchitecture(engine, built)) === architecture ? [] : [platform];
  await engine
    .require(
      ['push', '--quiet', ...options, target],
      `${target} cannot be pushed; check that its namespace exists, and run \`docker login\``,
      { limitSeconds: TRANSFER_SECONDS },
    )
    // After a failed push, a deploy must not mistake the local tag for the registry's image.
    .finally(() => engine.run(['rmi', target]));
  return true;
}
