import { AgentError } from '../agent/engine';
import { RollOutIo } from '../rules/control';
import { restart } from '../rules/restart';
import { labelled } from '../rules/targets';
import { PlacedService, ReachedGroup } from './reached-group';

/**
 * Restarts one host, or all one after the other, and then spreads the work over them again.
 * @throws RollOutError when a host is away, must not stop, or does not come back
 */
export async function restartHosts(
  group: ReachedGroup,
  only: string | undefined,
  io: RollOutIo,
): Promise<void> {
  group.assertReached();
  const { control } = group;
  await restart(control, ({ host }) => host === (only ?? host), 'by command', io);
  const told = await labelled(control.name, async () => (await control.settle?.()) ?? '');
  for (const line of told.split('\n').filter(Boolean)) io.print(`${control.name}: ${line}`);
  io.print(`${only ?? control.name}: is restarted, and serves`);
}

/**
 * Has the services that lead hand over, by a restart through the gates.
 * @throws RollOutError when none leads or none could follow, and as `restartHosts`
 */
export async function switchOver(group: ReachedGroup, io: RollOutIo): Promise<void> {
  group.assertReached();
  const { name, hosts } = group.declared;
  if (hosts.length < 2) throw new AgentError(`${name} has one host, so none could take over`);
  const before = await leadersOf(group);
  if (before.length === 0) throw new AgentError(`no host of ${name} leads anything now: see its status`);
  io.print(`${name}: is led by ${namesOf(before)}`);
  await restart(
    group.control,
    (target) => before.some(({ service }) => service === target.service),
    'it leads',
    io,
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
