import { installDeclarations } from './change-host';
import { IGroupControl, RollOutError, RollOutIo } from './control';
import { mergeEqualErrors } from './equal-errors';
import { addFullStopForRenewal } from './expired-certificates';
import { assertNoValueIsLost } from './kept-values';
import { TargetWithState, CreationResult, hasWork, createMissing, needsStop } from './missing-services';
import { findUnhealthyTargets, findOwnProblem } from './order';
import { withProgress } from './progress';
import { awaitHealthy } from './readiness';
import { RollOver } from './roll-over';
import {
  Run,
  Target,
  ask,
  askUnlessDown,
  hostsOf,
  runWithErrorLabel,
  inParallel,
  isServer,
  targetsOf,
  verify,
} from './targets';

/** What the phases `inspect` and `check` have found. */
interface Work {
  /** Every service of the hosts that can be reached. */
  readonly all: readonly TargetWithState[];
  /** The running services that differ, and can change host by host. */
  readonly changing: readonly TargetWithState[];
  /** The running services that are unhealthy themselves. Is not asked if none is `changing`. */
  readonly unhealthy: readonly Target[];
}

/**
 * Brings all services of `group` to the declared state. Creates missing services at once.
 * Changes running services host by host, and stops each only while the others are healthy. Resumes an
 * interrupted run. A change without a restart reaches all running hosts, whatever the state of the others.
 * @throws RollOutError with host, service and reason at the first failure; later hosts are unchanged
 */
export function rollOut(group: IGroupControl, io: RollOutIo): Promise<void> {
  return withProgress(io, `${group.name}: still rolling out`, () => applyChanges({ group, io }));
}

async function applyChanges(run: Run): Promise<void> {
  const inspected = await inspect(run);
  const work = await check(run, inspected);
  const creation = await createMissing(run, work.all);
  await failIfHostsAreMissing(run, work, creation);
  const isInstalled = needsNoOrder(work, creation) && (await installDeclarations(run, work.changing));
  const hasStopped = !isInstalled && (await changeEachHost(run, work, creation.created));
  await declare(run, work.all, !isInstalled && work.changing.length > 0);
  if (hasStopped || needsRebalance(run, work, creation.created)) await rebalance(run);
  await printWarnings(run);
}

/**
 * Compares the services of the reachable hosts with the code, once no host is leaving.
 * @throws RollOutError if all hosts must stop together, and one cannot be reached
 */
async function inspect({ group, io }: Run): Promise<readonly TargetWithState[]> {
  const unreachable = listUnreachable(group);
  const targets = targetsOf(group).filter(({ host }) => !unreachable.has(host));
  const inspectAll = (): Promise<readonly TargetWithState[]> =>
    inParallel(targets, async (target) => ({
      ...target,
      state: await ask(target, (service) => service.inspect()),
    }));
  let found = await inspectAll();
  // A leaving host has a restart recorded, or is down.
  if (found.some(({ state }) => !state.current)) {
    const running = hostsOf(found.filter((each) => isServer(each) && each.state.presence === 'running'));
    const hasWaited = await runWithErrorLabel(group.name, async () => group.awaitLeave?.(running, io));
    if (hasWaited === true) found = await inspectAll();
  }
  // An unreachable host may still be running with the previous secret.
  if (unreachable.size > 0 && found.some(({ state }) => state.fullStop.length > 0))
    throw new RollOutError(mergeEqualErrors([...unreachable.values()]).join('\n'));
  return found;
}

/**
 * Lets the running services check their changes, and finds the unhealthy ones. Changes nothing.
 * @throws RollOutError if a service or the group rejects the change
 */
async function check(run: Run, inspected: readonly TargetWithState[]): Promise<Work> {
  const all = addFullStopForRenewal(inspected);
  const differing = all.filter(hasWork);
  await assertNoValueIsLost(run, differing.filter(needsStop));
  // A service that only follows the renewal of the others cannot answer.
  const checked = differing.filter(
    (found) => inspected.includes(found) || found.state.renewsExpired !== undefined,
  );
  const output = await inParallel(checked, (target) => askUnlessDown(target, (service) => service.check()));
  for (const text of new Set(output)) printLines(run, text ?? '');
  const changing = differing.filter(({ state }) => state.fullStop.length === 0);
  const unhealthy = changing.length > 0 ? await findUnhealthyTargets(run, all.filter(staysUp)) : [];
  if (differing.length > 0) await checkGroup(run, all, unhealthy);
  return { all, changing, unhealthy };
}

/** Runs the group-wide check in a running service, preferably a healthy one. */
async function checkGroup(
  run: Run,
  all: readonly TargetWithState[],
  unhealthy: readonly Target[],
): Promise<void> {
  const { group } = run;
  const coordinators = all.filter(
    ({ service, state }) =>
      state.presence === 'running' && service.name === (group.commandService ?? service.name),
  );
  const coordinator = coordinators.find((found) => !unhealthy.includes(found)) ?? coordinators[0];
  if (coordinator === undefined) return;
  printLines(
    run,
    await runWithErrorLabel(group.name, async () => (await group.check?.(coordinator.host)) ?? ''),
  );
}

/**
 * Ends the run if a host is unreachable, or a service could not be created. Before that, changes the files of
 * the running services. Replaces no container, since the same cause could keep the new container down.
 * @throws RollOutError with the reasons
 */
async function failIfHostsAreMissing(
  given: Run,
  work: Work,
  { created, failures }: CreationResult,
): Promise<void> {
  const unreachable = listUnreachable(given.group);
  const reasons = [...unreachable.values(), ...failures.values()];
  if (reasons.length === 0) return;
  const run = { ...given, missingHosts: [...unreachable.keys(), ...hostsOf([...failures.keys()])] };
  const all = work.all.filter((found) => !failures.has(found));
  const changing = work.changing.filter(({ state }) => state.settings.length === 0);
  const rollOver = new RollOver(run, all, changing, work.unhealthy);
  try {
    if (changing.length > 0) {
      for (const reason of reasons) run.io.print(reason);
      if (changing.some(needsStop)) await declareWithoutUnhealthy(run, all);
      await rollOver.roll(created);
    }
    await declareWithoutUnhealthy(run, all);
  } catch (error) {
    if (!(error instanceof RollOutError)) throw error;
    reasons.push(error.message);
  }
  throw new RollOutError(mergeEqualErrors([...reasons, ...rollOver.failures]).join('\n'));
}

/** Whether all services are healthy, and only their declarations change. */
function needsNoOrder({ changing, unhealthy }: Work, { created }: CreationResult): boolean {
  return (
    changing.length > 0 &&
    unhealthy.length + created.length === 0 &&
    changing.every((found) => found.state.hasOnlyNewDeclarations === true && !needsStop(found))
  );
}

/**
 * Changes the running hosts one by one. An unhealthy host can fail this phase or the next, so the healthy
 * ones get the declarations before and after it.
 * @returns whether something was stopped
 */
async function changeEachHost(
  run: Run,
  { all, changing, unhealthy }: Work,
  created: readonly TargetWithState[],
): Promise<boolean> {
  const isDegraded = unhealthy.length > 0 || created.some(({ state }) => state.presence === 'down');
  if (isDegraded && changing.some(needsStop)) await declareWithoutUnhealthy(run, all);
  const rollOver = new RollOver(run, all, changing, unhealthy);
  const hasStopped = changing.length > 0 && (await rollOver.roll(created));
  const isKnownHealthy = changing.length > 0 && unhealthy.length + created.length === 0;
  if (!isKnownHealthy) await declareWithoutUnhealthy(run, all);
  if (rollOver.failures.length > 0) throw new RollOutError(mergeEqualErrors(rollOver.failures).join('\n'));
  return hasStopped;
}

/**
 * Applies declarations through a healthy host while others are not, since `joined` needs them all. A failure
 * is only printed: `joined` tries again.
 */
async function declareWithoutUnhealthy(run: Run, all: readonly TargetWithState[]): Promise<void> {
  const { group } = run;
  const coordinators = all.filter(
    (found) => staysUp(found) && found.service.name === (group.commandService ?? found.service.name),
  );
  if (group.declareWithout === undefined || coordinators.length === 0) return;
  const servers = all.filter(isServer);
  const problems = await inParallel(servers, (target) => findOwnProblem(run, target));
  const failing = servers.filter((_, index) => problems[index] !== undefined);
  const unhealthy = [...new Set([...(run.missingHosts ?? []), ...hostsOf(failing)])];
  // A manual change may have broken a server of each host, and the declarations may revert it.
  const coordinator =
    coordinators.find(({ host }) => !unhealthy.includes(host)) ??
    coordinators.find((found) => !failing.includes(found));
  if (unhealthy.length === 0 || coordinator === undefined) return;
  try {
    printLines(run, await group.declareWithout(coordinator.host, unhealthy));
  } catch (error) {
    if (!(error instanceof RollOutError)) throw error;
    printLines(run, `the declarations cannot be applied without ${unhealthy.join(', ')}: ${error.message}`);
  }
}

/**
 * Waits until all services are healthy, and applies the declarations. Waits again after a change.
 * @param isAnnounced whether the hosts were already reported as healthy
 */
async function declare(run: Run, all: readonly TargetWithState[], isAnnounced: boolean): Promise<void> {
  // Hosts with a bad certificate may never find each other.
  await verify(all, 'files');
  await awaitHealthy(run, all, isAnnounced);
  await verify(all, 'listeners');
  const { group } = run;
  const output = await withProgress(
    run.io,
    `${group.name}: still applying declarations and placing replicas`,
    () => runWithErrorLabel(group.name, async () => (await group.joined?.()) ?? ''),
    group.describeProgress?.bind(group),
  );
  printLines(run, output);
  if (output.trim() !== '') await awaitHealthy(run, all, true);
}

/** Whether an interrupted run or a new service of an existing group may have left the work uneven. */
function needsRebalance({ group }: Run, { all }: Work, created: readonly TargetWithState[]): boolean {
  return (
    group.resumed === true || (created.length > 0 && all.some(({ state }) => state.presence !== 'absent'))
  );
}

/** Spreads the work over the hosts. */
export async function rebalance(run: Run): Promise<void> {
  const { group } = run;
  const output = await withProgress(
    run.io,
    `${group.name}: still rebalancing`,
    () => runWithErrorLabel(group.name, async () => (await group.settle?.()) ?? ''),
    group.describeProgress?.bind(group),
  );
  printLines(run, output);
}

async function printWarnings(run: Run): Promise<void> {
  printLines(run, (await run.group.warnings?.()) ?? '');
}

/** Lists the reasons of the unreachable hosts, by host. */
function listUnreachable({ hosts }: IGroupControl): ReadonlyMap<string, string> {
  return new Map(
    hosts.flatMap(({ name, unreachable }) => (unreachable === undefined ? [] : [[name, unreachable]])),
  );
}

/** Whether a service runs, and stays up while the missing services are created. */
function staysUp({ state }: TargetWithState): boolean {
  return state.presence === 'running' && state.fullStop.length === 0;
}

function printLines({ group, io }: Run, text: string): void {
  for (const line of text.split('\n')) if (line.trim() !== '') io.print(`${group.name}: ${line}`);
}
