import { installImages } from '../../images/installed-images';
import { retryPull } from '../../images/pull-retries';
import { AgentError } from '../../rollout/agent/agent-error';
import { Engine, engineReason } from '../../rollout/agent/engine/engine';
import { assertUsable } from '../../rollout/agent/engine/image-check';
import { inParallel } from '../../rollout/rules/targets';
import { assertMemory } from './engine-memory';
import { Preflight } from './input';
import { SOFTWARE_LABEL, STACK_LABEL } from './labels';
import { describeSubnetConflict, listUsedNetworks } from './subnets';
import { describeDeletion } from './volumes';

/** An image of hundreds of MB may be downloaded over a slow connection. */
const PULL_SECONDS = 7200;

/**
 * Checks, before any change, that the engine responds and has enough memory, that the subnet and names are
 * free, and that the images work. Pulls missing images with the `docker` command, because the provider does
 * not know the user's registry credentials.
 * @throws AgentError naming the conflicting network, container or volume
 * @throws RollOutError naming each image that is missing or cannot work
 */
export async function preflight(engine: Engine, request: Preflight): Promise<void> {
  await assertRoom(engine, request);
  const { labels, memory = {}, recipes = '' } = request;
  await assertMemory(engine, labels[STACK_LABEL] ?? '', memory);
  await installImages(engine, request, recipes, console.log);
  await inParallel(request.images, async (image) => {
    const found = await engine.run(['image', 'inspect', '--format', '{{.Id}}', image.name]);
    if (found.code !== 0) await pull(engine, image.name, request.pulls);
    await assertUsable(engine, image);
  });
}

async function pull(engine: Engine, image: string, allowed: boolean): Promise<void> {
  if (!allowed) {
    throw new AgentError(
      `image ${image} is not on the engine: build or load it there, or use Images.fromRegistry`,
    );
  }
  console.log(`pulling ${image}`);
  const args = ['pull', '--quiet', image];
  const { code, stderr } = await retryPull(
    image,
    () => engine.run(args, undefined, PULL_SECONDS),
    console.log,
  );
  if (code === 0) return;
  throw new AgentError(
    `image ${image} cannot be pulled; check its name, and run \`docker login\` for a private registry: ${engineReason(stderr)}`,
  );
}

async function assertRoom(engine: Engine, request: Preflight): Promise<void> {
  const ids = await engine.require(['network', 'ls', '--quiet'], 'the Docker engine does not answer');
  const [described] = await Promise.all([
    engine.run(['network', 'inspect', ...ids.split('\n').filter((id) => id !== '')]),
    assertFreeNames(engine, request).then(() => assertFreeVolumes(engine, request)),
  ]);
  // `network inspect` fails if a network has just gone, but still prints the others.
  const conflict = describeSubnetConflict(request, listUsedNetworks(described.stdout));
  if (conflict !== undefined) throw new AgentError(conflict);
}

/** Returns a format with one line per container or volume: its name, then its labels. */
function listFormat(name: 'Name' | 'Names', labels: Preflight['labels']): string {
  return [
    `{{.${name}}}`,
    ...[STACK_LABEL, ...Object.keys(labels)].map((label) => `{{.Label "${label}"}}`),
  ].join('\t');
}

/** Rejects names that other containers already have. Our own containers are kept or replaced. */
export async function assertFreeNames(
  engine: Engine,
  { hosts, labels }: Pick<Preflight, 'hosts' | 'labels'>,
): Promise<void> {
  const stdout = await engine.require(
    ['ps', '--all', '--format', listFormat('Names', labels)],
    'cannot list the containers',
  );
  for (const line of stdout.split('\n')) {
    const [names = '', stack = '', ...values] = line.split('\t');
    const taken = names.split(',').find((name) => hosts.includes(name));
    if (taken === undefined || Object.values(labels).join('\t') === values.join('\t')) continue;
    throw new AgentError(`host name ${taken} is taken: ${describeOwner('container', stack)}`);
  }
}

/** The engine would reuse a volume that has the name of a new one, whatever it holds. */
async function assertFreeVolumes(engine: Engine, { volumes = {}, labels }: Preflight): Promise<void> {
  const format = `{{.Label "${SOFTWARE_LABEL}"}}\t${listFormat('Name', labels)}`;
  const { code, stdout, stderr } = await engine.run(['volume', 'ls', '--format', format]);
  if (code !== 0) throw new AgentError(`cannot list the volumes: ${engineReason(stderr)}`);
  for (const line of stdout.split('\n')) {
    const [kind = '', name = '', stack = '', ...values] = line.split('\t');
    if (!Object.hasOwn(volumes, name)) continue;
    if (values.join() !== Object.values(labels).join())
      throw new AgentError(`volume name ${name} is taken: ${describeOwner('volume', stack)}`);
    if (kind === '' || kind === volumes[name]) continue;
    throw new AgentError(
      `volume ${name} has the data of ${kind}, and not of ${volumes[name]}: ` +
        `choose another name for the cluster, or delete that data with ${describeDeletion([name])}`,
    );
  }
}

/** @param stack the object's label, which is empty if this library has not created it */
function describeOwner(kind: string, stack: string): string {
  const owner = stack === '' ? 'something other than this library' : `stack ${stack}`;
  const move =
    '. To move a cluster between stacks, see ' +
    'node_modules/cdktf-brokers/docs/composition.md#move-to-another-stack';
  return (
    `a ${kind} of that name on this engine belongs to ${owner}; ` +
    `choose another name for the cluster or the pair${stack === '' ? '' : move}`
  );
}
