/**
 * The ECS agent. Terraform's `local-exec` starts it on the machine that applies the stack.
 * It needs Node.js and the provider's Alibaba Cloud credentials.
 * The build bundles it into one file, since only this folder is copied beside the synthesised stack.
 */
import { AgentError } from '../../rollout/agent/agent-error';
import { checkBackupTarget } from '../../rollout/agent/backup/target-check';
import { deployCluster, isStepSkipped } from '../../rollout/agent/cluster-deploy';
import { groupControlOf } from '../../rollout/agent/group-control';
import { BACKUP_CHECK_ACTION, PLAN_ACTION, readInput, requireMember } from '../../rollout/agent/input';
import { runAgentProcess } from '../../rollout/agent/process/agent-process';
import { fail, IO } from '../../rollout/agent/process/console';
import { readRequest } from '../../rollout/agent/request';
import { Lock } from '../../rollout/lock/lock';
import { operate } from '../../rollout/operator/operate';
import { CommandInput } from '../../rollout/operator/operation';
import { printUnknownStatus } from '../../rollout/operator/status/unknown-status';
import { answerPlan } from '../../rollout/plan/check';
import { rollOutWithRepairs } from '../../rollout/plan/repairs';
import { RollOutError } from '../../rollout/rules/control';
import { admitOneOlderDisk } from '../../rollout/rules/older-disks';
import { rollOut } from '../../rollout/rules/roll-out';
import { runWithErrorLabel, inParallel } from '../../rollout/rules/targets';
import { keepDeployedManifest } from '../../rollout/stack/manifest';
import { actOnAccount, assertPurchasable, assertResourceGroups } from './account/actions';
import { checkDeletion } from './account/deletion-check';
import { checkSuccessor } from './account/successors';
import { CloudAssistant } from './api/cloud-assistant';
import { EcsApi } from './api/ecs-api';
import { assertAllDeletable } from './deletion';
import { addPushAdvice, checkPushed, printSources } from './images/image-checks';
import { listOnlineMachines } from './images/image-hosts';
import { uploadImages } from './images/image-upload';
import { EcsInput } from './input';
import { awaitFirstBoot } from './instance/first-boot';
import { Instance } from './instance/instance';
import { idsOf, instanceLock } from './instance/instance-lock';
import { findMembers } from './instance/instance-search';
import { Machine } from './instance/machine';
import { placedHost } from './instance/placed-host';
import { RENEWAL_ACTION, renewSystemDisk, takeRenewal } from './instance/system-disk-renewal';
import { runWithUnfinishedTag } from './instance/unfinished';
import { leave, stopMachine } from './leave';
import { checkInstances } from './plan';
import { withPossibleChanges } from './possible-changes';
import { rebootHost } from './reboot';
import { release } from './release';
import { MachineAgentGroup, PlacedMachine } from './request';
import { clearMarkers, isDissolved, markDestroyed, markDissolved } from './run-markers';
import { actOnShared } from './shared/actions';
import { SharedRequest } from './shared/request';
import { findGroupMachines } from './status';
import { logIn, removeRules } from './step';
import { bindZone, recordZone } from './zone-bindings';

const INPUT = readInput<EcsInput & CommandInput>();
/** Actions that receive the resolved values of their request. */
const ACTIONS_WITH_VALUES = ['roll-out', 'resume', 'set-up', 'renew', BACKUP_CHECK_ACTION];

async function main(action: string | undefined): Promise<void> {
  if (isStepSkipped()) return;
  if (action === 'account') {
    await actOnAccount(process.env, IO);
    if (INPUT.imageHosts) await checkPushed(INPUT.imageHosts, await listOnlineMachines(INPUT.imageHosts), IO);
    return;
  }
  if (action === 'check-resource-groups') return assertResourceGroups(process.env, IO);
  if (action === 'try-purchases') return assertPurchasable(process.env, IO);
  if (action === 'check-successor') return checkSuccessor(process.env, IO);
  if (action === 'check-destroy') return checkDeletion(requireMember(INPUT, 'deleted'), process.env, IO);
  if (action === 'bind-zone') return bindZone(process.env, IO);
  if (action === 'record-zone') {
    recordZone(requireMember(INPUT, 'zone'));
    return;
  }
  if (action === 'skip-successors') {
    markDestroyed(requireMember(INPUT, 'destroyed'));
    return;
  }
  if (action === 'upload-images')
    return uploadImages(requireMember(INPUT, 'upload'), INPUT.imageHosts, process.env, IO);
  if (action === PLAN_ACTION)
    return answerPlan(() => checkInstances(readRequest(process.env, false) as MachineAgentGroup, INPUT));
  keepDeployedManifest();
  const group = readRequest(process.env, ACTIONS_WITH_VALUES.includes(action ?? '')) as
    | MachineAgentGroup
    | SharedRequest;
  if (action === RENEWAL_ACTION) return releaseAndRenew(group);
  if ('pool' in group) return actOnShared(action, group);
  await act(action, group).catch((error: unknown) => {
    fail(addPushAdvice(group.imageChecks, error), action === 'roll-out' ? group.stack : undefined);
  });
}

async function releaseAndRenew(group: MachineAgentGroup | SharedRequest): Promise<void> {
  const renewal = takeRenewal(process.env);
  if (!renewal.isReleased) await ('pool' in group ? actOnShared('release', group) : act('release', group));
  const { host, instance, firewall } = requireMember(INPUT, 'released');
  const [access, name] = 'pool' in group ? [group.access, group.pool.name] : [group, group.name];
  const { api, assistant } = await logIn(access, RENEWAL_ACTION);
  const hosts = 'pool' in group ? [] : group.hosts.map((each) => each.name);
  const found = await findMembers(api, firewall, name, [host, ...hosts]);
  // A cancelled step goes on after Terraform has ended, and the next deploy must wait for it.
  await instanceLock(assistant, name, idsOf(found)).hold(
    { detail: `replace the system disk of ${host}`, isSerial: true },
    () => renewSystemDisk(api, new Machine(assistant, host, instance), renewal, IO),
  );
}

async function act(action: string | undefined, group: MachineAgentGroup): Promise<void> {
  if (action === 'dissolve') {
    markDissolved(group.name);
    return;
  }
  const { api, assistant } = await logIn(group, action);
  const lockOn = (machines: readonly PlacedMachine[]): Lock =>
    instanceLock(
      assistant,
      group.name,
      machines.map(({ instanceId }) => instanceId),
    );
  switch (action) {
    case 'roll-out':
      return lockOn(group.hosts).hold({ detail: `roll out ${group.name}` }, () =>
        rollOutMachines(api, assistant, group),
      );
    case BACKUP_CHECK_ACTION: {
      const hosts = group.hosts.map((host) =>
        placedHost(api, group, host, new Machine(assistant, host.name, host.instanceId)),
      );
      return checkBackupTarget(group, hosts, IO);
    }
    case 'operate': {
      if (INPUT.operation?.command === 'reboot')
        return rebootHost(api, assistant, group, INPUT.operation.address);
      const found = await findGroupMachines(api, assistant, group, INPUT.operation?.command === 'status');
      return operate(group, found, instanceLock(assistant, group.name, found.instanceIds));
    }
    case 'remove-rules':
      return removeRules(api, group.name);
    case 'check-deletion': {
      const { host, instance, forceDelete = false } = requireMember(INPUT, 'released');
      const isReplaced = group.hosts.some(({ name }) => name === host) && !isDissolved(group.name);
      await assertAllDeletable(api, [[host, { instanceId: instance, forceDelete, isReplaced }]]);
      return;
    }
    case 'release':
      return release(api, assistant, group, requireMember(INPUT, 'released'));
    case 'leave': {
      const { hosts, services, machines } = requireMember(INPUT, 'previousGroup');
      const names = group.hosts[0]?.services.map(({ name }) => name) ?? [];
      const before = hosts.map((host) => [host, services[host] ?? names] as const);
      const isRemoved = (host: string): boolean => !group.hosts.some(({ name }) => name === host);
      await assertAllDeletable(
        api,
        Object.entries(machines).filter(([host]) => isRemoved(host)),
      );
      return lockOn(Object.values(machines)).hold({ detail: 'let removed hosts leave' }, () =>
        leave(assistant, group, machines, Object.fromEntries(before)),
      );
    }
    default:
      throw new AgentError(
        `unknown action ${action ?? '(none)'}: account, check-resource-groups, try-purchases, check-successor, check-destroy, bind-zone, record-zone, skip-successors, upload-images, roll-out, ${BACKUP_CHECK_ACTION}, remove-rules, operate, leave, check-deletion, release, ${RENEWAL_ACTION} or dissolve`,
      );
  }
}

async function rollOutMachines(
  api: EcsApi,
  assistant: CloudAssistant,
  group: MachineAgentGroup,
): Promise<void> {
  clearMarkers(group.name);
  const hosts = await withPossibleChanges(api, group.hosts, IO);
  const instances = hosts.map(({ instanceId }) => instanceId);
  await runWithUnfinishedTag(api, instances, async (resumed) => {
    const controls = await inParallel(hosts, async (host) => {
      const machine = new Machine(assistant, host.name, host.instanceId);
      const placed = placedHost(api, group, host, machine);
      try {
        if (await runWithErrorLabel(host.name, () => new Instance(api, machine.instanceId).start()))
          IO.print(`${host.name}: started its machine`);
        await awaitFirstBoot(machine, group.scripts.firstBoot, IO);
        return placed;
      } catch (error) {
        if (!(error instanceof RollOutError)) throw error;
        return { ...placed, unreachable: error.message };
      }
    });
    const reached = controls.filter((host) => !('unreachable' in host));
    const control = { ...groupControlOf(group, controls), resumed };
    const { diskAge } = group.scripts;
    const run = { group: control, io: IO };
    const work = async (): Promise<void> => {
      if (diskAge === undefined) return rollOut(control, IO);
      await admitOneOlderDisk(run, group.stack);
      await rollOut(control, IO);
      // Comes last, since a roll-out may bring services or a new system disk.
      await inParallel(reached, ({ name, disk }) => runWithErrorLabel(name, () => disk.install(diskAge)));
    };
    // New machines start their services at first boot, before they are given the cluster id.
    const stopUnrecorded = async (): Promise<void> => {
      await inParallel(hosts, ({ name, instanceId }) =>
        stopMachine(new Machine(assistant, name, instanceId), { forGood: true }),
      );
    };
    await deployCluster(group, run, () => rollOutWithRepairs({ group, hosts: controls, io: IO }, work), {
      stopUnrecorded,
    });
    const machines = hosts.map(({ name, instanceId }) => new Machine(assistant, name, instanceId));
    await printSources(group.imageChecks, machines, IO);
  });
}

runAgentProcess((action) => main(action).catch(printUnknownStatus));
