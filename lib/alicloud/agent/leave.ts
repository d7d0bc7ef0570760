import { Member, takeOut } from '../../rollout/agent/leave';
import { DATA_DIRECTORY } from '../../core/node/machine-folders';
import { CloudAssistant } from './cloud-assistant';
import { Machine } from './machine';
import { MachineEngine } from './machine-engine';
import { MachineAgentGroup, PlacedMachine } from './request';

const STOP_SECONDS = 600;

interface MachineMember extends Member {
  readonly machine: Machine;
}

/**
 * Takes undeclared hosts and services out of the group while they still run. Then stops them for good.
 * @param machines the machines before the change, by host
 * @param before services of each host before the change
 * @throws AgentError when something cannot go without loss; nothing is stopped then
 */
export async function leave(
  assistant: CloudAssistant,
  group: MachineAgentGroup,
  machines: Readonly<Record<string, PlacedMachine>>,
  before: Readonly<Record<string, readonly string[]>>,
): Promise<void> {
  const { hosts, commandService: container } = group;
  const declared = new Map(hosts.map((host) => [host.name, host.services.map((service) => service.name)]));
  const members = await Promise.all(
    Object.entries(machines).map(async ([host, { instanceId }]): Promise<MachineMember> => {
      const machine = new Machine(assistant, host, instanceId);
      const engine = new MachineEngine(machine);
      const isUnreachable = !(await machine.answers(0));
      return { host, container, engine, machine, isUnreachable };
    }),
  );
  const memberOf = (host: string): MachineMember[] => members.filter((member) => member.host === host);
  const former = Object.entries(before).flatMap(([host, services]) => {
    const ended = services.filter((service) => declared.get(host)?.includes(service) !== true);
    return ended.length === 0 ? [] : memberOf(host).map((member) => ({ ...member, ended }));
  });
  const gone = former.filter(({ host }) => !declared.has(host));
  const reduced = former.filter(({ host }) => declared.has(host));
  await takeOut(
    group,
    members,
    gone,
    reduced.flatMap(({ host, ended }) => ended.map((service) => `${host}/${service}`)),
  );
  await Promise.all(
    former.map((each) =>
      stopServices(each.machine, each.ended, { forGood: true, disk: gone.includes(each) }),
    ),
  );
}

/**
 * Stops services. `forGood` also disables them, and `disk` unmounts the data disk so it can be detached.
 * Skips a machine that does not answer: it has stopped, or is about to be deleted.
 */
export async function stopServices(
  machine: Machine,
  services: readonly string[],
  { forGood, disk }: { readonly forGood: boolean; readonly disk: boolean },
): Promise<void> {
  if (!(await machine.answers(0))) return;
  const units = services.map((service) => `${service}.service`).join(' ');
  const released = disk ? `; sync; ! mountpoint --quiet ${DATA_DIRECTORY} || umount ${DATA_DIRECTORY}` : '';
  await machine.exec(`systemctl ${forGood ? 'disable --now' : 'stop'} ${units}${released}`, {
    limitSeconds: STOP_SECONDS,
  });
}
