import { Engine } from '../../rollout/agent/engine';
import { Member, takeOut } from '../../rollout/agent/leave';
import { defined } from '../../core/model/options';
import { containerName } from './container-name';
import { formerServices, removeContainers, removeHosts } from './docker-hosts';
import { AgentGroup } from './request';

/**
 * Takes the hosts that are members but no longer declared out of the group, and services of others, while they still run, and removes
 * their containers. Volumes stay.
 * @param members hosts before the change
 * @throws AgentError when something cannot go without loss; nothing is removed then
 */
export async function leave(engine: Engine, group: AgentGroup, members: readonly string[]): Promise<void> {
  const { name, hosts, leaveCommand } = group;
  const declared = hosts.map((host) => host.name);
  const services = hosts[0]?.services ?? [];
  const memberOf = (host: string): Member[] =>
    services.slice(0, 1).map((service) => ({
      host,
      service: service.name,
      container: containerName({ name: host, services }, service),
      engine,
    }));
  const left = { name, staying: declared.flatMap(memberOf), ...defined({ leaveCommand }) };
  const leaving = members.filter((host) => !declared.includes(host));
  const former = await formerServices(engine, group);
  await takeOut(
    left,
    leaving.flatMap(memberOf),
    former.map((container) => `${container.host}/${container.name.slice(container.host.length + 1)}`),
  );
  if (leaving.length > 0) await removeHosts(engine, group, leaving);
  await removeContainers(engine, former);
}
