import { AgentError } from '../agent/agent-error';
import { execSecretScript } from '../agent/service/own-scripts';
import { RollOutIo } from '../rules/control';
import { restart, restartHosts } from '../rules/restart';
import { PlacedService, ReachedGroup } from './reached-group';

/**
 * Restarts one host, or all of them one at a time, and then rebalances the work.
 * @throws RollOutError when a host must not stop, or any service of the group is unhealthy in the end
 */
export async function restartGroup(
  group: ReachedGroup,
  only: string | undefined,
  io: RollOutIo,
): Promise<void> {
  await restartHosts({ group: group.wholeControl, io }, group.declared.stack, only);
  io.print(`${only ?? group.declared.name}: restarted and healthy`);
}

/**
 * Moves leadership by restarting the leaders, with the safety checks.
 * @throws RollOutError when there is no leader or no successor, and as `restart` does
 */
export async function switchOver(group: ReachedGroup, io: RollOutIo): Promise<void> {
  group.assertReached();
  const { name, hosts, stack } = group.declared;
  if (hosts.length < 2) throw new AgentError(`${name} has only one host, so no other host can take over.`);
  const before = await leadersOf(group);
  if (before.length === 0) throw new AgentError(`${name} has no leader. Check its status.`);
  io.print(`${name}: is led by ${namesOf(before)}`);
  await restart(
    { group: group.control, io },
    {
      shouldRestart: (target) => before.some(({ service }) => service === target.service),
      reason: 'it leads',
      stack,
    },
  );
  const after = await leadersOf(group);
  if (namesOf(after) === namesOf(before))
    throw new AgentError(
      `${name}: is led by ${namesOf(after)} again, which becomes the leader whenever it is healthy`,
    );
  io.print(`${name}: is now led by ${namesOf(after)}`);
}

async function leadersOf({ declared, services }: ReachedGroup): Promise<readonly PlacedService[]> {
  const hasOwn = services.some(({ service }) => service.declared.operations.leads !== undefined);
  const command = hasOwn ? undefined : declared.operator?.leads;
  const answers = await Promise.all(
    services.map(async ({ service }) =>
      command === undefined ? service.leads() : (await execSecretScript(service, command)).code === 0,
    ),
  );
  return services.filter((_, index) => answers[index]);
}

function namesOf(leaders: readonly PlacedService[]): string {
  return leaders.map(({ host, service }) => `${host} (${service.name})`).join(', ');
}
