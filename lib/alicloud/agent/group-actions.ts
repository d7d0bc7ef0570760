/** The actions of the ECS agent for a group that has machines of its own. */
import { checkBackupTarget } from '../../rollout/agent/backup/target-check';
import { BACKUP_CHECK_ACTION, readInput, requireMember } from '../../rollout/agent/input';
import { IO } from '../../rollout/agent/process/console';
import { Lock } from '../../rollout/lock/lock';
import { operate } from '../../rollout/operator/operate';
import { CommandInput } from '../../rollout/operator/operation';
import { CloudAssistant } from './api/cloud-assistant';
import { EcsApi } from './api/ecs-api';
import { assertAllDeletable } from './deletion';
import { EcsInput } from './input';
import { instanceLock } from './instance/instance-lock';
import { Machine } from './instance/machine';
import { placedHost } from './instance/placed-host';
import { leave } from './leave';
import { rebootHost } from './reboot';
import { release } from './release';
import { MachineAgentGroup, PlacedMachine } from './request';
import { rollOutMachines } from './roll-out';
import { isDissolved, markDissolved } from './run-markers';
import { findGroupMachines } from './status';
import { logIn, removeRules } from './step';

type GroupAction = (group: MachineAgentGroup, action: string) => Promise<void>;

/** A group, and the clients that are logged in to its account. */
interface CloudGroup {
  readonly group: MachineAgentGroup;
  readonly api: EcsApi;
  readonly assistant: CloudAssistant;
}

/** The actions by name. */
export const GROUP_ACTIONS: ReadonlyMap<string, GroupAction> = new Map([
  ['roll-out', withLogin(rollOutUnderLock)],
  [BACKUP_CHECK_ACTION, withLogin(checkBackups)],
  ['remove-rules', withLogin(({ api, group }) => removeRules(api, group.name))],
  ['operate', withLogin(runCommand)],
  ['leave', withLogin(removeHosts)],
  ['check-deletion', withLogin(assertMachineDeletable)],
  ['release', withLogin(releaseMachine)],
  ['dissolve', recordDestroy],
]);

function withLogin(act: (cloud: CloudGroup) => Promise<void>): GroupAction {
  return async (group, action) => act({ group, ...(await logIn(group, action)) });
}

function createLock({ assistant, group }: CloudGroup, machines: readonly PlacedMachine[]): Lock {
  const ids = machines.map(({ instanceId }) => instanceId);
  return instanceLock(assistant, group.name, ids);
}

function rollOutUnderLock(cloud: CloudGroup): Promise<void> {
  const { api, assistant, group } = cloud;
  return createLock(cloud, group.hosts).hold({ detail: `roll out ${group.name}` }, () =>
    rollOutMachines(api, assistant, group),
  );
}

function checkBackups({ api, assistant, group }: CloudGroup): Promise<void> {
  const hosts = group.hosts.map((host) =>
    placedHost(api, group, host, new Machine(assistant, host.name, host.instanceId)),
  );
  return checkBackupTarget(group, hosts, IO);
}

/** Runs a command of `cdktf-brokers`. */
async function runCommand({ api, assistant, group }: CloudGroup): Promise<void> {
  const { operation } = readInput<EcsInput & CommandInput>();
  if (operation?.command === 'reboot') return rebootHost(api, assistant, group, operation.address);
  const found = await findGroupMachines(api, assistant, group, operation?.command === 'status');
  return operate(group, found, instanceLock(assistant, group.name, found.instanceIds));
}

/** Takes the hosts that are removed from the code out of the cluster, if their machines can be deleted. */
async function removeHosts(cloud: CloudGroup): Promise<void> {
  const { api, assistant, group } = cloud;
  const { hosts, services, machines } = requireMember(readInput<EcsInput>(), 'previousGroup');
  const removed = Object.entries(machines).filter(([host]) => !isDeclared(group, host));
  await assertAllDeletable(api, removed);
  const usualServices = group.hosts[0]?.services.map(({ name }) => name) ?? [];
  const previousServices = Object.fromEntries(hosts.map((host) => [host, services[host] ?? usualServices]));
  return createLock(cloud, Object.values(machines)).hold({ detail: 'let removed hosts leave' }, () =>
    leave(assistant, group, machines, previousServices),
  );
}

async function assertMachineDeletable({ api, group }: CloudGroup): Promise<void> {
  const { host, instance, forceDelete = false } = requireMember(readInput<EcsInput>(), 'released');
  const isReplaced = isDeclared(group, host) && !isDissolved(group.name);
  await assertAllDeletable(api, [[host, { instanceId: instance, forceDelete, isReplaced }]]);
}

function releaseMachine({ api, assistant, group }: CloudGroup): Promise<void> {
  return release(api, assistant, group, requireMember(readInput<EcsInput>(), 'released'));
}

/** Tells the later steps of this run that the whole group is destroyed, so that no host needs to leave. */
function recordDestroy(group: MachineAgentGroup): Promise<void> {
  markDissolved(group.name);
  return Promise.resolve();
}

function isDeclared({ hosts }: MachineAgentGroup, host: string): boolean {
  return hosts.some(({ name }) => name === host);
}
