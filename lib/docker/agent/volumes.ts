/** Creates, keeps and deletes the volumes of a platform. Terraform has none, so no plan can delete one. */
import { NO_NEW_PRIVILEGES } from '../../core/node/container-options';
import { AgentError } from '../../rollout/agent/agent-error';
import { Engine, engineReason } from '../../rollout/agent/engine/engine';
import { labelFilters } from './docker-hosts';
import { VolumeChange } from './input';
import { GROUP_LABEL, SOFTWARE_LABEL } from './labels';
import { AgentGroup, AgentPlatform, RemovablePlatform } from './request';

const NO_ANSWER = 'the Docker engine does not answer';
/** A volume may hold hundreds of GiB. */
const COPY_SECONDS = 86_400;

/** Lists the names of the volumes with `labels`, in order. */
export async function listVolumes(
  engine: Engine,
  labels: AgentPlatform['labels'],
): Promise<readonly string[]> {
  const names = await engine.require(['volume', 'ls', ...labelFilters(labels), '--quiet'], NO_ANSWER);
  return names.split('\n').filter(Boolean).sort();
}

/**
 * Creates the missing volumes of `group`. The engine would create them without labels.
 * @returns the names of those that it already had
 */
export async function provideVolumes(
  engine: Engine,
  { hosts, labels }: AgentGroup,
): Promise<readonly string[]> {
  const mounts = hosts
    .flatMap(({ services }) => services)
    .flatMap(({ settings, software }) => Object.keys(settings.volumes).map((name) => ({ name, software })))
    // A path names a folder of the engine's machine.
    .filter(({ name }) => !name.startsWith('/'));
  const names = [...new Set(mounts.map(({ name }) => name))];
  const existing = names.length === 0 ? [] : await listVolumes(engine, labels);
  const missing = names.filter((name) => !existing.includes(name));
  await Promise.all(
    missing.map((name) => {
      // A sidecar may mount the volume of a server, which comes first.
      const kind = mounts.find((each) => each.name === name)?.software.kind ?? '';
      return createVolume(engine, name, { ...labels, [SOFTWARE_LABEL]: kind });
    }),
  );
  return names.filter((name) => existing.includes(name));
}

/**
 * Keeps or deletes the volumes that were removed from the code. Their containers are gone.
 *
 * The data of a host or service that has left its group gets another name, so that a later one starts empty.
 */
export async function releaseVolumes(
  engine: Engine,
  { labels, deletesData }: RemovablePlatform,
  { previous, declared, groups }: VolumeChange,
): Promise<void> {
  const removed = (await listVolumes(engine, labels)).filter(
    (name) => Object.hasOwn(previous, name) && !declared.includes(name),
  );
  for (const [group = '', names] of Map.groupBy(removed, (name) => previous[name])) {
    if (deletesData) {
      await deleteVolumes(engine, group, names);
      continue;
    }
    const image = groups.includes(group) ? await findImage(engine, labels, group) : undefined;
    if (image === undefined) {
      printKept(group, names, `declare ${group} again, with the same hosts`);
      continue;
    }
    const renamed: string[] = [];
    for (const name of names) renamed.push(await renameVolume(engine, name, labels, image));
    console.log(`${group}: kept the data of its removed hosts or services. No later host reuses it.`);
    console.log(`To delete it: ${describeDeletion(renamed)}`);
  }
}

/** @throws AgentError if a container still uses one of them */
export async function deleteVolumes(engine: Engine, owner: string, names: readonly string[]): Promise<void> {
  await engine.require(['volume', 'rm', '--force', ...names], `${owner}: cannot delete its volumes`);
  console.log(`${owner}: deleted the volumes ${names.join(', ')}`);
}

/** @param reuse says how to reuse the data, as a clause */
export function printKept(owner: string, names: readonly string[], reuse: string): void {
  console.log(`${owner}: kept the volumes ${names.join(', ')}`);
  console.log(`To reuse their data, ${reuse}`);
  console.log('Passwords that are generated again are new, and clients need them.');
  console.log(`To delete the data: ${describeDeletion(names)}`);
}

/** Returns the command that deletes the volumes `names`. */
export function describeDeletion(names: readonly string[]): string {
  return `docker volume rm ${names.join(' ')}`;
}

async function createVolume(engine: Engine, name: string, labels: AgentPlatform['labels']): Promise<void> {
  const options = Object.entries(labels).map(([label, value]) => `--label=${label}=${value}`);
  await engine.require(['volume', 'create', ...options, name], `cannot create the volume ${name}`);
}

/** Returns the image of any container of `group`, since a destroy step does not know the declared ones. */
async function findImage(
  engine: Engine,
  labels: AgentPlatform['labels'],
  group: string,
): Promise<string | undefined> {
  const filters = labelFilters({ ...labels, [GROUP_LABEL]: group });
  const images = await engine.require(['ps', '--all', ...filters, '--format', '{{.Image}}'], NO_ANSWER);
  return images.split('\n').find(Boolean);
}

/**
 * Docker cannot rename a volume, so this copies it.
 * @returns the new name
 * @throws AgentError if the copy fails, which leaves the volume as it is
 */
async function renameVolume(
  engine: Engine,
  name: string,
  labels: AgentPlatform['labels'],
  image: string,
): Promise<string> {
  const renamed = `${name}.left-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}`;
  await createVolume(engine, renamed, labels);
  const copy = [
    ...['run', '--rm', '--network=none', '--pull=never', '--user=0', '--no-healthcheck'],
    ...[`--security-opt=${NO_NEW_PRIVILEGES}`, `--volume=${name}:/from:ro`, `--volume=${renamed}:/to`],
    ...['--entrypoint=sh', image, '-c', 'cp -a /from/. /to && sync -f /to'],
  ];
  const { code, stderr } = await engine.run(copy, undefined, COPY_SECONDS);
  if (code !== 0) {
    await engine.run(['volume', 'rm', '--force', renamed]);
    throw new AgentError(
      `cannot copy the volume ${name}, whose host or service has left: ${engineReason(stderr)}. ` +
        `Fix that, or delete its data with ${describeDeletion([name])}. Then deploy again`,
    );
  }
  await engine.require(['volume', 'rm', '--force', name], `cannot delete ${name} after its copy`);
  return renamed;
}
