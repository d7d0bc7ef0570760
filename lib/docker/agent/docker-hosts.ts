import { groupControlOf } from '../../rollout/agent/group-control';
import { removeContainer } from './container';
import { GROUP_LABEL, HOST_LABEL } from './labels';
import { containerName } from './container-name';
import { DockerService } from './docker-service';
import { AgentError, Engine, lastLine } from '../../rollout/agent/engine';
import { Turns } from '../../rollout/agent/turns';
import { AgentGroup, AgentGroups, AgentPlatform } from './request';

/** Time that a container which is removed gets to stop, where the stack does not say it any more. */
const STOP_SECONDS = 60;
/** The same when all of a platform goes, data included. Below the 30 s for which the provider tries to remove a network in use. */
const END_SECONDS = 20;

/** The group of `request` on the engine, as the rules of the roll-out see it. */
export function groupControl(engine: Engine, group: AgentGroup): ReturnType<typeof groupControlOf> {
  const hosts = group.hosts.map((host) => {
    const turns = new Turns();
    return {
      name: host.name,
      services: host.services.map((service) => new DockerService(engine, group, host, service, turns)),
    };
  });
  return groupControlOf(group, hosts);
}

/** Makes the containers that are missing, side by side, tells of each host, and waits for none of them to serve. */
export async function createMissing(engine: Engine, group: AgentGroup): Promise<void> {
  const { hosts } = groupControl(engine, group);
  const made = await Promise.allSettled(
    hosts.map(async ({ name, services }) => {
      for (const service of services) {
        const { presence } = await service.inspect();
        if (presence !== 'absent') continue;
        await service.replace();
        console.log(`${services.length === 1 ? name : `${name}, ${service.name}`}: made`);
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
  const containers = await labelled(engine, { ...group.labels, [GROUP_LABEL]: group.name });
  await removeContainers(
    engine,
    containers.filter(({ host }) => hosts === undefined || hosts.includes(host)),
  );
}

/** Containers of services that a host with several has not any more. */
export async function formerServices(engine: Engine, group: AgentGroup): Promise<readonly FoundContainer[]> {
  const containers = await labelled(engine, { ...group.labels, [GROUP_LABEL]: group.name });
  return containers.filter(({ name, host }) => {
    const declared = group.hosts.find((each) => each.name === host);
    if (declared === undefined || declared.services.length < 2 || name === host) return false;
    return !declared.services.some((service) => containerName(declared, service) === name);
  });
}

/** Removes the containers of groups that are not declared any more. Their volumes stay. */
export async function removeOtherGroups(engine: Engine, { labels, groups }: AgentGroups): Promise<void> {
  const containers = await labelled(engine, labels);
  // One without a group was made by Terraform, for a former version of this library, and goes with its resource.
  const others = containers.filter(({ group }) => group !== '' && !groups.includes(group));
  for (const group of new Set(others.map((each) => each.group)))
    console.log(`${group}: is not declared any more, its containers are removed`);
  await removeContainers(engine, others);
}

/**
 * Removes what a platform still has when nothing else of it is left but volumes: all containers, and then the network, which is in
 * no state where a deploy was killed while the provider waited for it.
 */
export async function removePlatform(engine: Engine, { labels }: AgentPlatform): Promise<void> {
  await removeContainers(engine, await labelled(engine, labels), END_SECONDS);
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

/** All containers with `labels`, whether they run or not. */
export async function labelled(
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

/** Options of a list of the engine that keep what has all of `labels`. */
export function labelFilters(labels: AgentPlatform['labels']): readonly string[] {
  return Object.entries(labels).map(([label, value]) => `--filter=label=${label}=${value}`);
}

/** Stops and removes containers. Their volumes stay. */
export async function removeContainers(
  engine: Engine,
  containers: readonly FoundContainer[],
  stopSeconds = STOP_SECONDS,
): Promise<void> {
  // What holds the network of others is called like its host: it goes last.
  const holders = containers.filter(({ name, host }) => name === host);
  const others = containers.filter(({ name, host }) => name !== host);
  for (const each of [others, holders]) {
    await Promise.all(each.map(({ name }) => removeContainer(engine, name, stopSeconds)));
  }
}
