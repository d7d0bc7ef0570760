import { AgentError } from '../../rollout/agent/agent-error';
import { Engine, lastLine } from '../../rollout/agent/engine/engine';
import { ContainerHost, groupControlOf } from '../../rollout/agent/group-control';
import { SerialQueue } from '../../rollout/agent/process/serial-queue';
import { FoundHosts } from '../../rollout/operator/reached-group';
import { disrupt } from '../../rollout/rules/safe-point';
import { removeContainer } from './container';
import { containerName, holderBesideMain, holderName } from './container-name';
import { DockerService } from './docker-service';
import { GROUP_LABEL, HOST_LABEL } from './labels';
import { findPageRoute } from './page-route';
import { AgentGroup, AgentGroups, AgentPlatform } from './request';

/** Stop timeout of a container whose settings the stack no longer has. */
const STOP_SECONDS = 60;
/**
 * Stop timeout for the leftovers of a destroyed platform. The provider retries a busy network for only 30 s.
 */
const END_SECONDS = 20;

/** Adapts `group` and its containers to the interface that the roll-out uses. */
export function groupControl(engine: Engine, group: AgentGroup): ReturnType<typeof groupControlOf> {
  const hosts = group.hosts.map((host) => {
    const turns = new SerialQueue();
    return {
      name: host.name,
      services: host.services.map((service) => new DockerService(engine, group, host, service, turns)),
    };
  });
  return groupControlOf(group, hosts);
}

/** Returns the hosts of `group` for a command. */
export function findHosts(engine: Engine, group: AgentGroup): FoundHosts {
  const labels = { ...group.labels, [GROUP_LABEL]: group.name };
  const isAbsent = async (): Promise<boolean> => (await listContainersByLabels(engine, labels)).length === 0;
  return {
    reached: groupControl(engine, group).hosts,
    gone: [],
    isAbsent,
    findPageRoute: ({ url }) => findPageRoute(engine, url),
  };
}

/**
 * Returns `group` without the services that have no network yet, or undefined if all have one. A main service
 * that holds its host's address must first hand it to a holder container, during the roll-out.
 */
export async function beforeMoves(
  engine: Engine,
  group: AgentGroup,
): Promise<ReturnType<typeof groupControlOf> | undefined> {
  const moving: string[] = [];
  for (const { name } of group.hosts.filter((host) => holderName(host) === holderBesideMain(host.name))) {
    const mode = await engine.inspect(name, '{{.HostConfig.NetworkMode}}');
    if (mode?.startsWith('container:') === false) moving.push(name);
  }
  if (moving.length === 0) return undefined;
  const all: readonly ContainerHost[] = groupControl(engine, group).hosts;
  const hosts = all.map((host) =>
    moving.includes(host.name) ? { ...host, services: host.services.slice(0, 1) } : host,
  );
  return groupControlOf(group, hosts);
}

/** Creates the missing containers in parallel and reports each. Does not wait for them to be healthy. */
export async function createMissing(engine: Engine, group: AgentGroup): Promise<void> {
  const { hosts } = groupControl(engine, group);
  const made = await Promise.allSettled(
    hosts.map(async ({ name, services }) => {
      for (const service of services) {
        const { presence } = await service.inspect();
        if (presence !== 'absent') continue;
        await service.replace();
        console.log(`${services.length === 1 ? name : `${name}, ${service.name}`}: created`);
      }
    }),
  );
  made.forEach((result, index) => {
    if (result.status === 'fulfilled') return;
    const reason: unknown = result.reason;
    throw reason instanceof AgentError
      ? new AgentError(`${hosts[index]?.name ?? ''}: ${reason.message}`)
      : reason;
  });
}

/** Removes the containers of `hosts` of the group, or of all of its hosts. Their volumes stay. */
export async function removeHosts(
  engine: Engine,
  group: AgentGroup,
  hosts?: readonly string[],
): Promise<void> {
  const containers = await listContainersByLabels(engine, { ...group.labels, [GROUP_LABEL]: group.name });
  await removeContainers(
    engine,
    containers.filter(({ host }) => hosts === undefined || hosts.includes(host)),
  );
}

/** Finds the containers of undeclared services on declared hosts. */
export async function removedServices(engine: Engine, group: AgentGroup): Promise<readonly FoundContainer[]> {
  const containers = await listContainersByLabels(engine, { ...group.labels, [GROUP_LABEL]: group.name });
  return containers.filter(({ name, host }) => {
    const declared = group.hosts.find((each) => each.name === host);
    if (declared === undefined || name === host || name === holderBesideMain(host)) return false;
    return !declared.services.some((service) => containerName(declared, service) === name);
  });
}

/** Removes the containers of groups that are not declared any more. Their volumes stay. */
export async function removeOtherGroups(engine: Engine, { labels, groups }: AgentGroups): Promise<void> {
  const containers = await listContainersByLabels(engine, labels);
  // Containers without a group were created by Terraform in an earlier release. Terraform removes them.
  const others = containers.filter(({ group }) => group !== '' && !groups.includes(group));
  for (const group of new Set(others.map((each) => each.group)))
    console.log(`${group}: removing its containers, because it is no longer declared`);
  await removeContainers(engine, others);
}

/**
 * Removes a platform's remaining containers, then its network. Volumes are kept. The network is missing from
 * the state if a deploy was killed while the provider was waiting for it.
 */
export async function removePlatform(engine: Engine, { labels }: AgentPlatform): Promise<void> {
  await removeContainers(engine, await listContainersByLabels(engine, labels), END_SECONDS);
  const { stdout } = await engine.run(['network', 'ls', '--quiet', ...labelFilters(labels)]);
  // Terraform may be removing it, and waits until it is gone.
  for (const id of stdout.split('\n').filter((line) => line !== '')) await engine.run(['network', 'rm', id]);
}

/** A container with the labels of a platform. */
export interface FoundContainer {
  readonly name: string;
  readonly host: string;
  readonly group: string;
}

/** Lists all containers with `labels`, running or not. */
export async function listContainersByLabels(
  engine: Engine,
  labels: Readonly<Record<string, string>>,
): Promise<readonly FoundContainer[]> {
  const format = `{{.Names}} {{.Label "${HOST_LABEL}"}} {{.Label "${GROUP_LABEL}"}}`;
  const listed = await engine.run(['ps', '--all', ...labelFilters(labels), '--format', format]);
  if (listed.code !== 0)
    throw new AgentError(`the Docker engine does not answer: ${lastLine(listed.stderr)}`);
  return listed.stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [name = '', host = '', group = ''] = line.split(' ');
      return { name, host, group };
    });
}

/** Returns options that filter an engine's list by all of `labels`. */
export function labelFilters(labels: AgentPlatform['labels']): readonly string[] {
  return Object.entries(labels).map(([label, value]) => `--filter=label=${label}=${value}`);
}

/** Stops and removes containers. Their volumes stay. */
export async function removeContainers(
  engine: Engine,
  containers: readonly FoundContainer[],
  stopSeconds = STOP_SECONDS,
): Promise<void> {
  if (containers.length === 0) return;
  // The holder of a shared network goes last. Without a main service it has its host's name.
  const holders = containers.filter(({ name, host }) => name === host || name === holderBesideMain(host));
  await disrupt(async () => {
    for (const each of [containers.filter((container) => !holders.includes(container)), holders]) {
      await Promise.all(each.map(({ name }) => removeContainer(engine, name, stopSeconds)));
    }
  });
}
