import { Engine } from '../../rollout/agent/engine';
import { Member, takeOut } from '../../rollout/agent/leave';
import { removeContainer } from './container';
import { containerName, holderName, starterName } from './container-name';
import { formerServices, removeContainers, removeHosts } from './docker-hosts';
import { AgentGroup } from './request';

/**
 * Takes undeclared hosts and services out of the group while they still run. Then removes their containers.
 * Volumes stay.
 * @param members hosts before the change
 * @throws AgentError when something cannot go without loss; nothing is removed then
 */
export async function leave(engine: Engine, group: AgentGroup, members: readonly string[]): Promise<void> {
  const { hosts, commandService } = group;
  const declared = hosts.map((host) => host.name);
  const memberOf = (host: string): Member => {
    // The request has no leaving host. Such a host is taken to be like the last one that stays.
    const { services = [] } = hosts.find(({ name }) => name === host) ?? hosts.at(-1) ?? {};
    return { host, container: containerName({ name: host, services }, { name: commandService }), engine };
  };
  const leaving = members.filter((host) => !declared.includes(host));
  const former = await formerServices(engine, group);
  await takeOut(
    group,
    declared.map(memberOf),
    leaving.map(memberOf),
    former.map((container) => `${container.host}/${container.name.slice(container.host.length + 1)}`),
  );
  if (leaving.length > 0) await removeHosts(engine, group, leaving);
  await removeContainers(engine, former);
  if (former.length > 0 && hosts.every((host) => holderName(host) === undefined))
    await removeContainer(engine, starterName(group.name), 0);
}
