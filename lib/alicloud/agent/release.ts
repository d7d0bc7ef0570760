import { AgentError } from '../../rollout/agent/agent-error';
import { groupControlOf } from '../../rollout/agent/group-control';
import { IO } from '../../rollout/agent/process/console';
import { RollOutError } from '../../rollout/rules/control';
import { restartIfCancelled } from '../../rollout/rules/machine-stop';
import { findUnhealthyTargets } from '../../rollout/rules/order';
import { disrupt } from '../../rollout/rules/safe-point';
import { awaitSafetyChecks, handOver, warnOfUnavailable } from '../../rollout/rules/safety-checks';
import { inParallel, runWithErrorLabel, Target, targetsOf } from '../../rollout/rules/targets';
import { checkBeforeRelease } from './account/successors';
import { CloudAssistant } from './api/cloud-assistant';
import { IEcsApi } from './api/ecs-api';
import { assertDeletable } from './deletion';
import { checkPushed } from './images/image-checks';
import { ReleasedMachine } from './input';
import { idsOf, instanceLock } from './instance/instance-lock';
import { findMembers, FoundInstance } from './instance/instance-search';
import { Machine } from './instance/machine';
import { placedHost } from './instance/placed-host';
import { getsNewSystemDisk } from './instance/system-disk-renewal';
import { leave, stopMachine } from './leave';
import { MachineAgentGroup } from './request';
import { hasLeft, isDissolved } from './run-markers';

/**
 * How long to wait for other hosts to recover from a brief problem. A longer wait would not help: a machine
 * replaced in the same run becomes healthy only in the later roll-out.
 */
export const OTHERS_SECONDS = 60;

/**
 * Stops a machine's services before Terraform removes any of its resources. A host that is no longer declared
 * first leaves its group. A host that gets a new machine is drained and stopped as in a roll-out, while the
 * others are healthy. Stops nothing if the whole group is destroyed or the machine is off.
 * @throws AgentError with the reason why the machine must stay; it is unchanged
 */
export async function release(
  api: IEcsApi,
  assistant: CloudAssistant,
  group: MachineAgentGroup,
  { host, instance, firewall, forceDelete }: ReleasedMachine,
): Promise<void> {
  if (!getsNewSystemDisk(host)) {
    if (isDissolved(group.name)) return;
    await checkBeforeRelease(group.region, process.env);
  }
  const machine = new Machine(assistant, host, instance);
  const answers = await machine.answers(0);
  if (!answers && !(await machine.runs())) return;
  const found = await findMembers(api, firewall, group.name, [host, ...group.hosts.map(({ name }) => name)]);
  const own = found.get(host);
  const isDeclared = group.hosts.some(({ name }) => name === host);
  if (!answers) {
    const others = group.hosts.map(({ name }) => name).filter((name) => isDeclared && name !== host);
    return assertOthersAnswer(host, others, async (name) => {
      const id = found.get(name)?.id;
      return id !== undefined && new Machine(assistant, name, id).answers(0);
    });
  }
  // For a declared host, only a disk may be being replaced, which a subscription allows.
  if (own !== undefined && !getsNewSystemDisk(host)) assertDeletable(host, own, isDeclared || forceDelete);
  // The machine may have been unreachable while its host was removed from the group.
  if (!isDeclared && hasLeft(group.name, instance)) return stopMachine(machine, { forGood: true });
  // Terraform deletes a replaced machine before the account check asks the registry.
  if (isDeclared) await checkPushed(group.imageChecks, [machine], IO);
  // Terraform releases machines in parallel, and each release must see which others have stopped.
  await instanceLock(assistant, group.name, idsOf(found)).hold(
    { detail: `release ${machine.name}`, isSerial: true },
    () =>
      isDeclared
        ? drainAndStop(api, assistant, group, machine, found)
        : takeOutUndeclared(assistant, group, machine, found),
  );
}

/**
 * Checks that the running machine `silent` may go without the safety checks, which it cannot answer.
 * @throws AgentError if another machine does not answer either, since its cluster may then depend on it
 */
export async function assertOthersAnswer(
  silent: string,
  others: readonly string[],
  answers: (name: string) => Promise<boolean>,
): Promise<void> {
  const absent = (await inParallel(others, async (name) => ((await answers(name)) ? [] : [name]))).flat();
  if (absent.length === 0) return;
  throw new AgentError(
    `${silent} was not replaced. It does not answer, but may still serve clients, and there is no answer ` +
      `from ${absent.join(', ')} either. To replace it anyway, first stop it in the ECS console`,
  );
}

/** Removes a host that the `leave` step missed, e.g. after a deploy failed while the group grew. */
async function takeOutUndeclared(
  assistant: CloudAssistant,
  group: MachineAgentGroup,
  { name: host }: Machine,
  found: ReadonlyMap<string, FoundInstance>,
): Promise<void> {
  const machines = Object.fromEntries(
    [...found].map(([name, { id }]) => [name, { instanceId: id, diskSerial: '' }]),
  );
  const services = group.hosts[0]?.services.map(({ name }) => name) ?? [];
  await leave(assistant, group, machines, { [host]: services });
}

/** Stops the services of a host as a roll-out would, and unmounts its disk. */
async function drainAndStop(
  api: IEcsApi,
  assistant: CloudAssistant,
  group: MachineAgentGroup,
  machine: Machine,
  found: ReadonlyMap<string, FoundInstance>,
): Promise<void> {
  const hosts = group.hosts.map((host) =>
    placedHost(api, group, host, new Machine(assistant, host.name, found.get(host.name)?.id ?? '')),
  );
  const run = { group: { ...groupControlOf(group, hosts), readyTimeoutSeconds: OTHERS_SECONDS }, io: IO };
  const all = targetsOf(run.group);
  const own = all.filter(({ host }) => host === machine.name);
  const broken = await findUnhealthyTargets(run, own);
  const others = all.filter((target) => !own.includes(target));
  // The new machine starts with the declared type and settings, before the roll-out can check them.
  for (const service of hosts.find(({ name }) => name === machine.name)?.services ?? [])
    if (!broken.some((target) => target.service === service))
      await runWithErrorLabel(machine.name, () => service.checkFit());
  const isHealthy = (target: Target): boolean => !broken.includes(target);
  const keepMachine = (error: unknown): never => {
    if (!(error instanceof RollOutError)) throw error;
    throw new AgentError(
      `${error.message}\n${machine.name} keeps its machine: deploy until all hosts are healthy, then replace one machine per deploy`,
    );
  };
  await warnOfUnavailable(run, machine.name, own.filter(isHealthy));
  await awaitSafetyChecks(run, others, machine.name, own, isHealthy).catch(keepMachine);
  await disrupt(async () => {
    for (const target of own) await handOver(run, target, isHealthy(target)).catch(keepMachine);
    await run.group.plannedStops?.leaveStopped([machine.name], 'restart');
    IO.print(`${machine.name}: stopping, because its machine is being replaced`);
    await stopMachine(machine, { forGood: false }).finally(() => restartIfCancelled(own));
  });
}
