import { Command } from 'commander';
import { KEPT_MACHINE_VARIABLE } from '../../alicloud/agent/instance/system-disk-renewal';
import {
  CONFIRMATION_VARIABLES,
  isRecentEntryFor,
  labelWithTime,
  readVariable,
} from '../../core/model/deployment/confirmation';
import { Block, referencesIn } from '../../core/terraform/expressions/references';
import { REPLACED_HOST_VARIABLE } from '../../docker/agent/input';
import { askAgent, runAgent } from '../../rollout/stack/stack-agents';
import { assertNoSubscriptions } from '../discard/subscriptions';
import { chooseMachine, ChosenMachine } from '../project/chosen-machine';
import { AccountAgent } from '../project/cloud-accounts';
import { formatDeployCommand, Project } from '../project/project';
import { StackConfiguration } from '../project/stack-configuration';
import { command, UsageError } from '../usage';
import { DriftScope } from './drift-checks';
import { describeInterruption, findObjections, MachineFacts } from './replace-checks';
import {
  addReplacementOptions,
  ReplacementOptions,
  ReplacementScope,
  ResourceReplacement,
} from './resource-replacement';
import { listLostByRestart } from './stack-drift';
import { addSystemDiskStep, findMembership } from './system-disk-step';

const MORE = `Runs the safety checks, says what it will interrupt, and asks. It needs Terraform, and the
state and variables of a deploy. It rejects a stack with other pending changes. It lists
drift, and leaves that of other clusters. Drift that it could revert needs --with-changes.

It refuses to replace a running host if another one is down, or if stopping it could lose data.
It reverts wrong members and manual changes of the replaced host. It leaves locked-out users and
kept values, but stops if a restart would lose such a value. It also starts the stopped hosts of
the cluster, and repeats a failed roll-out of any cluster. Other drift in the cluster stops it
without --with-changes, because the roll-out applies the declarations again.

  ECS           checks that a new machine can be created, drains the hosts, deletes the old
                machine despite its deletion protection, and attaches its data disk to the new one.
                The address and the protection stay the same. A subscription keeps its machine,
                and gets a new system disk with the declared image
  Docker        recreates the containers of the host, and keeps its volumes
  Your servers  only runs the safety checks and prints the steps, since you provide the server

A shared ECS machine is replaced with all its hosts, and all clusters of the platform are rolled
out. Name the machine or one of its hosts.

--delete-data is needed for a new kmsKey. Deploy with deletionProtection: false first. It is
rejected if the host has the only replica of a queue or topic.

If the command is interrupted, deploy, or repeat it with --with-changes.

Exit code: 0 replaced and healthy, 1 not replaced or not healthy, 2 wrong usage.`;
const LATE_ADDRESS =
  'After InvalidPrivateIpAddress.Duplicated, wait a few minutes first: the cloud may release the old address late.';

interface Options extends ReplacementOptions {
  readonly deleteData?: boolean;
}

/** The addresses of a machine's resources. */
interface MachineResources {
  readonly instance: string;
  readonly diskAttachments: readonly string[];
  readonly disks: readonly string[];
  readonly hasProtectedDisk: boolean;
}

export function replaceCommand(): Command {
  return addReplacementOptions(command('replace', 'Replace the machine of a host, with safety checks', MORE))
    .usage('[STACK] HOST [options]')
    .argument('<arguments...>')
    .option('--delete-data', 'on ECS, also replace the data disk; the host copies its data from the others')
    .action((args: string[], options: Options) => {
      const machine = chooseMachine(Project.forDeploy(), args);
      if (machine.account !== undefined) return replaceInstance(machine, machine.account, options);
      if (options.deleteData === true)
        throw new UsageError(`--delete-data replaces a data disk on ECS, but ${machine.name} is not on ECS.`);
      return machine.pool === undefined ? replaceContainers(machine, options) : explainServer(machine);
    });
}

async function replaceInstance(
  machine: ChosenMachine,
  account: AccountAgent,
  options: Options,
): Promise<void> {
  const { stack, name } = machine;
  const { instance, diskAttachments, disks, hasProtectedDisk } = findResources(machine);
  const losesData = options.deleteData === true && disks.length > 0;
  if (losesData && hasProtectedDisk)
    throw new Error(`The data disk of ${name} is protected. Deploy with deletionProtection: false first.`);
  const deletedDisks = losesData ? disks : [];
  const replacement = await ResourceReplacement.begin(stack, [instance, ...deletedDisks], options, (plan) => {
    const before = plan.find(({ address }) => address === instance)?.change.before ?? undefined;
    const removed = keepsInstance(account, before) ? deletedDisks : [instance, ...disks];
    assertNoSubscriptions(plan.filter(({ address }) => removed.includes(address)));
  });
  const old = replacement.findAttributes(instance);
  const getsNewSystemDisk = keepsInstance(account, old);
  const check = getsNewSystemDisk ? 'check-system-disk' : 'check-replacement';
  if ((await runAgent(account, { command: check, machine: name })) !== 0)
    throw new Error('Nothing was changed.');
  const mayServeUnseen = old !== undefined && old['status'] !== 'Stopped';
  const interruptions = await checkHosts(machine, { mayServeUnseen, losesData });
  const effects = [
    ...(getsNewSystemDisk ? describeRenewal(name) : describeDeletion(name, old)),
    ...disks.map(() =>
      losesData ? 'Its DATA DISK IS DELETED with everything on it.' : 'Its data disk is kept.',
    ),
    ...(account.request.needsApi
      ? interruptions
      : ['It has rollOut: false, so NO SAFETY CHECK runs, and it is not drained.']),
  ];
  const scope = getsNewSystemDisk
    ? buildRenewalScope(machine, replacement, instance, deletedDisks)
    : { unprotected: [instance, ...diskAttachments] };
  if (!(await replacement.propose(name, effects, { ...scope, drift: () => matchHosts(machine) }))) return;
  if (getsNewSystemDisk) {
    await replacement.apply({ [KEPT_MACHINE_VARIABLE]: name }).catch((error: unknown) => {
      const retry = `npx cdktf-brokers replace ${stack.name} ${name} --with-changes`;
      throw new Error(
        `${(error as Error).message}\nIf ${name} has not got its new system disk, run: ${retry}`,
      );
    });
    console.log(`${name}: has a new system disk, and is healthy`);
    return;
  }
  await runUnprotected(account, old, () =>
    replacement.apply().catch(async (error: unknown) => {
      // The address can be the cause only if the old machine is deleted, and no new one was created.
      if (!(await replacement.isMissing(instance))) throw error;
      throw new Error(`${(error as Error).message}\n${LATE_ADDRESS}`);
    }),
  );
  console.log(`${name}: replaced${account.request.needsApi ? ' and healthy' : ''}`);
}

/** Deleting a subscription needs a refund, which only `force_delete` asks for. */
function keepsInstance({ request }: AccountAgent, instance: Block | undefined): boolean {
  return (
    request.needsApi && instance?.['instance_charge_type'] === 'PrePaid' && instance['force_delete'] !== true
  );
}

/** Releases the machine as for its deletion, gives it a new system disk, and rolls out its groups. */
function buildRenewalScope(
  { stack, hosts }: ChosenMachine,
  replacement: ResourceReplacement,
  instance: string,
  deletedDisks: readonly string[],
): ReplacementScope {
  const membership = findMembership(StackConfiguration.read(stack.directory), instance);
  const rollOuts = hosts.map(({ agent }) => `terraform_data.${agent.resource}`);
  return {
    addresses: [membership, ...rollOuts, ...deletedDisks],
    edit: (configuration) => {
      addSystemDiskStep(configuration, instance, replacement.isIntact(membership));
    },
  };
}

async function replaceContainers(machine: ChosenMachine, options: Options): Promise<void> {
  const { stack, name, hosts } = machine;
  const rollOuts = hosts.map(({ agent }) => `terraform_data.${agent.resource}`);
  const replacement = await ResourceReplacement.begin(stack, rollOuts, options);
  const effects = [
    `This recreates the containers of ${name}. Its volumes are kept.`,
    ...(await checkHosts(machine, { mayServeUnseen: false, losesData: false })),
  ];
  if (!(await replacement.propose(name, effects, { drift: () => matchHosts(machine) }))) return;
  await replacement.apply({ [REPLACED_HOST_VARIABLE]: name });
  console.log(`${name}: replaced and healthy`);
}

/** What was changed by hand on only the replaced hosts goes with them. */
function matchHosts({ hosts }: ChosenMachine): DriftScope {
  return { isReplaced: (_, difference) => hosts.some(({ host }) => host === difference.host) };
}

async function explainServer(machine: ChosenMachine): Promise<never> {
  const { stack, name, address = '' } = machine;
  const isGone = readVariable('without').some((entry) => isRecentEntryFor(entry, address));
  const confirmation = `${CONFIRMATION_VARIABLES.without}=${labelWithTime(address)}`;
  const ifUnknown = `If ${name} is broken, shut it down. If its address still answers then, set ${confirmation}.`;
  throw new Error(
    [
      ...(await checkHosts(
        machine,
        { mayServeUnseen: false, losesData: true, isGone },
        isGone ? [] : [ifUnknown],
      )),
      `The safety checks have passed. Nothing was changed, because ${name} is your own server. To replace it:`,
      '  1. Shut it down. Wipe it before it rejoins the network.',
      '  2. Put the new server at the same position in machines.',
      `  3. Run: ${formatDeployCommand(stack)}`,
    ].join('\n'),
  );
}

/**
 * Returns what the replacement interrupts. The deploy checks again, under the lock, before it stops a host.
 * @param ifUnknown the advice if this computer has no access to the machine, but to all others
 * @throws Error with all objections
 */
async function checkHosts(
  { stack, name, hosts }: ChosenMachine,
  facts: MachineFacts,
  ifUnknown: readonly string[] = [],
): Promise<readonly string[]> {
  if (hosts.length > 0) console.log(`${name}: running the safety checks`);
  const replaced = await Promise.all(
    hosts.map(async ({ agent, host }) => {
      const status = await askAgent(agent, { command: 'status' });
      return {
        host,
        group: agent.request,
        statuses: status.hosts,
        singleReplicas: await askAgent(agent, { command: 'single-replicas', host }),
        lost: await listLostByRestart(agent, status, (each) => each.host === host),
      };
    }),
  );
  const objections = replaced.flatMap((each) => [...findObjections(each, facts), ...each.lost]);
  if (objections.length === 0) return replaced.flatMap(describeInterruption);
  const isOnlyUnknown = replaced.every(({ host, statuses }) =>
    statuses.every((each) => (each.isUnknown === true) === (each.host === host)),
  );
  throw new Error(
    [
      `It is not safe to replace ${name} now:`,
      ...objections.map((line) => `  ${line}`),
      ...(isOnlyUnknown ? ifUnknown : []),
      `Nothing was changed. For the next step: npx cdktf-brokers status ${stack.name}`,
    ].join('\n'),
  );
}

/** Looks only at the library's own resources, since one of the user's may have the same name. */
function findResources({ stack, name }: ChosenMachine): MachineResources {
  const configuration = StackConfiguration.read(stack.directory);
  const read = (address: string, argument: string): unknown => configuration.findBlock(address)?.[argument];
  const list = (type: string): string[] =>
    [...configuration.own.keys()].filter((each) => each.startsWith(`${type}.`));
  const instance = list('alicloud_instance').find((each) => read(each, 'instance_name') === name);
  if (instance === undefined) throw new Error(`Stack ${stack.name} has no instance with the name ${name}.`);
  const diskAttachments = list('alicloud_ecs_disk_attachment').filter((each) =>
    referencesIn(read(each, 'instance_id')).includes(instance),
  );
  const disks = diskAttachments.flatMap((each) => referencesIn(read(each, 'disk_id')));
  const hasProtectedDisk = disks.some(
    (each) => (read(each, 'lifecycle') as Block)['prevent_destroy'] === true,
  );
  return { instance, diskAttachments, disks, hasProtectedDisk };
}

function describeRenewal(name: string): readonly string[] {
  return [
    `${name} is a subscription, so it keeps its instance and its address. Nothing is bought or refunded for it.`,
    'This deletes its system disk, and boots it from a new one.',
  ];
}

function describeDeletion(name: string, old: Block | undefined): readonly string[] {
  if (old === undefined)
    return [`The machine of ${name} is gone. This creates a new one at the same address.`];
  const { id, deletion_protection: isProtected, maintenance_time: windows } = old;
  return [
    `This deletes ${name} (${String(id)}) with its system disk, and creates a new machine at the same address.`,
    ...(isProtected === true ? ['The deletion protection of this one machine is turned off for that.'] : []),
    ...(old['instance_charge_type'] === 'PrePaid'
      ? ['Its SUBSCRIPTION ENDS, because force_delete is set.']
      : []),
    ...(Array.isArray(windows) && windows.length > 0
      ? ['A maintenance window from the console must be set again on the new machine.']
      : []),
  ];
}

/** Turns off the cloud's protection of `instance` for `work`, and on again if that fails. */
async function runUnprotected(
  account: AccountAgent,
  instance: Block | undefined,
  work: () => Promise<void>,
): Promise<void> {
  if (instance?.['deletion_protection'] !== true) return work();
  const id = String(instance['id']);
  if (
    (await runAgent(account, { command: 'unprotect', resources: [{ type: 'alicloud_instance', id }] })) !== 0
  )
    throw new Error('Cannot turn off deletion protection, so nothing was changed.');
  try {
    await work();
  } catch (error) {
    await runAgent(account, { command: 'protect', id });
    throw error;
  }
}
