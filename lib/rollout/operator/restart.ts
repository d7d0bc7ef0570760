import { AgentError } from '../agent/engine';
import { RollOutIo } from '../rules/control';
import { restart, restartHosts } from '../rules/restart';
import { PlacedService, ReachedGroup } from './reached-group';

/**
 * Restarts one host, or all one after the other, and then spreads the work over them again.
 * @throws RollOutError when a host must not stop, or any service of the group does not serve in the end
 */
export async function restartGroup(
  group: ReachedGroup,
  only: string | undefined,
  io: RollOutIo,
): Promise<void> {
  await restartHosts({ group: group.wholeControl, io }, group.declared.stack, only);
  io.print(`${only ?? group.declared.name}: is restarted, and serves`);
}

/**
 * Has the services that lead hand over, by a restart through the gates.
 * @throws RollOutError when none leads or none could follow, and as `restart`
 */
export async function switchOver(group: ReachedGroup, io: RollOutIo): Promise<void> {
  group.assertReached();
  const { name, hosts, stack } = group.declared;
  if (hosts.length < 2) throw new AgentError(`${name} has one host, so none could take over`);
  const before = await leadersOf(group);
  if (before.length === 0) throw new AgentError(`no host of ${name} leads anything now: see its status`);
  io.print(`${name}: is led by ${namesOf(before)}`);
  await restart(
    { group: group.control, io },
    {
      chosen: (target) => before.some(({ service }) => service === target.service),
      reason: 'it leads',
      stack,
    },
  );
  const after = await leadersOf(group);
  if (namesOf(after) === namesOf(before))
    throw new AgentError(
      `${name}: is led by ${namesOf(after)} again, which takes the lead whenever it serves`,
    );
  io.print(`${name}: is now led by ${namesOf(after)}`);
}

async function leadersOf({ declared, services }: ReachedGroup): Promise<readonly PlacedService[]> {
  const hasOwn = services.some(({ service }) => service.declared.operations.leads !== undefined);
  const command = hasOwn ? undefined : declared.operator?.leads;
  const answers = await Promise.all(
    services.map(async ({ service }) =>
      command === undefined
        ? service.leads()
        : (await service.engine.confide(service.container, command)).code === 0,
    ),
  );
  return services.filter((_, index) => answers[index]);
}

function namesOf(leaders: readonly PlacedService[]): string {
  return leaders.map(({ host, service }) => `${host} (${service.name})`).join(', ');
}
