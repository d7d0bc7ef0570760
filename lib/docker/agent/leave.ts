import { mainServiceOf } from '../../core/model/hosts/host';
import { SETTINGS_LABEL } from '../../core/node/container-options';
import { AgentError } from '../../rollout/agent/agent-error';
import { Engine } from '../../rollout/agent/engine/engine';
import { Member, takeOut } from '../../rollout/agent/service/leave';
import { otherMainService } from '../../rollout/agent/service/main-service';
import { removeContainer, valueOf } from './container';
import { containerName, holderName, starterName } from './container-name';
import { removedServices, groupControl, removeContainers, removeHosts } from './docker-hosts';
import { GROUP_LABEL } from './labels';
import { AgentGroup } from './request';

/**
 * Removes undeclared hosts and services from the cluster while they are still running, then removes their
 * containers. Volumes are kept.
 * @param members the hosts before the change
 * @throws AgentError if a removal would lose data; nothing is removed in that case
 */
export async function leave(engine: Engine, group: AgentGroup, members: readonly string[]): Promise<void> {
  const { hosts, commandService } = group;
  const declared = hosts.map((host) => host.name);
  const memberOf = (host: string): Member => {
    // The request does not describe a leaving host, so assume that it is like the last remaining one.
    const { services = [] } = hosts.find(({ name }) => name === host) ?? hosts.at(-1) ?? {};
    return { host, container: containerName({ name: host, services }, { name: commandService }), engine };
  };
  await assertSameMain(engine, group);
  const leaving = members.filter((host) => !declared.includes(host));
  const removed = await removedServices(engine, group);
  await takeOut(
    group,
    declared.map(memberOf),
    leaving.map(memberOf),
    removed.map((container) => `${container.host}/${container.name.slice(container.host.length + 1)}`),
    groupControl(engine, group).plannedStops,
  );
  if (leaving.length > 0) await removeHosts(engine, group, leaving);
  await removeContainers(engine, removed);
  if (removed.length > 0 && hosts.every((host) => holderName(host) === undefined))
    await removeContainer(engine, starterName(group.name), 0);
}

/** Rejects a host that gains or loses its main service, before its data volumes are released. */
async function assertSameMain(engine: Engine, { hosts }: AgentGroup): Promise<void> {
  for (const host of hosts) {
    const found = await engine.inspect(host.name, `${valueOf(GROUP_LABEL)}\n${valueOf(SETTINGS_LABEL)}`);
    if (found === undefined) continue;
    // Only a holder of an address has a group and no settings.
    const [group = '', settings = ''] = found.split('\n');
    const wasMain = group === '' || settings !== '';
    if (wasMain !== (mainServiceOf(host) !== undefined))
      throw new AgentError(`${host.name}: ${otherMainService(wasMain)}`);
  }
}
