import { IGroupControl, RollOutError, RollOutIo } from './control';
import { mergeEqualErrors } from './equal-errors';
import { addFullStopForRenewal } from './expired-certificates';
import { assertNoValueIsLost } from './kept-values';
import { TargetWithState, CreationResult, hasWork, createMissing, needsStop } from './missing-services';
import { findBrokenTargets, findOwnProblem } from './order';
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
  const { group } = run;
  const unreachable = unreachableOf(group);
  const reached = targetsOf(group).filter(({ host }) => !unreachable.has(host));
  const inspected = await inspectAfterLeave(run, reached);
  // An unreachable host may still be running with the previous secret.
  if (unreachable.size > 0 && inspected.some(({ state }) => state.fullStop.length > 0))
    throw new RollOutError(mergeEqualErrors([...unreachable.values()]).join('\n'));
  const all = addFullStopForRenewal(inspected);
  const changed = all.filter(hasWork);
  await assertNoValueIsLost(run, changed.filter(needsStop));
  // A service that only follows the renewal of the others cannot answer.
  const checked = changed.filter(
    (found) => inspected.includes(found) || found.state.renewsExpired !== undefined,
  );
  // Checks first, so that a bad file costs nothing.
  const output = await inParallel(checked, (target) => askUnlessDown(target, (service) => service.check()));
  for (const text of new Set(output)) printLines(run, text ?? '');
  const rolled = changed.filter(({ state }) => state.fullStop.length === 0);
  const broken = rolled.length > 0 ? await findBrokenTargets(run, all.filter(isKept)) : [];
  if (changed.length > 0) await checkGroup(run, all, broken);
  const { made, failures } = await createMissing(run, all);
  if (failures.size + unreachable.size > 0) await changeOthers(run, all, { rolled, broken, made, failures });
  // The unhealthy hosts may prevent the restarts, and so everything after them.
  const isDegraded = broken.length > 0 || made.some(({ state }) => state.presence === 'down');
  if (isDegraded && rolled.some(needsStop)) await declareWithoutUnhealthy(run, all);
  const rollOver = new RollOver(run, all, rolled, broken);
  const stopped = rolled.length > 0 && (await rollOver.roll(made));
  if (rolled.length === 0 || broken.length + made.length > 0) await declareWithoutUnhealthy(run, all);
  if (rollOver.failures.length > 0) throw new RollOutError(mergeEqualErrors(rollOver.failures).join('\n'));
  await joinUp(run, all, rolled.length > 0);
  const existed = all.some(({ state }) => state.presence !== 'absent');
  if (stopped || group.resumed === true || (made.length > 0 && existed)) await settle(run);
  printLines(run, (await group.warnings?.()) ?? '');
}

/** Inspects `targets` once no host is leaving. A leaving host has a restart recorded, or is down. */
async function inspectAfterLeave(
  { group, io }: Run,
  targets: readonly Target[],
): Promise<readonly TargetWithState[]> {
  const inspect = (): Promise<readonly TargetWithState[]> =>
    inParallel(targets, async (target): Promise<TargetWithState> => {
      return { ...target, state: await ask(target, (service) => service.inspect()) };
    });
  const found = await inspect();
  if (found.every(({ state }) => state.current)) return found;
  const running = hostsOf(found.filter((each) => isServer(each) && each.state.presence === 'running'));
  const hasWaited = await runWithErrorLabel(group.name, async () => group.awaitLeave?.(running, io));
  return hasWaited === true ? inspect() : found;
}

/**
 * Delivers changed files to the running services, without waiting for services that cannot be created.
 * Replaces no container, since the same cause could keep the new container down.
 * @throws RollOutError with the reasons, in any case
 */
async function changeOthers(
  run: Run,
  all: readonly TargetWithState[],
  {
    rolled,
    broken,
    made,
    failures,
  }: CreationResult & { readonly rolled: readonly TargetWithState[]; readonly broken: readonly Target[] },
): Promise<never> {
  const unreachable = unreachableOf(run.group);
  const reasons = [...unreachable.values(), ...failures.values()];
  const others = all.filter((found) => !failures.has(found));
  const changed = rolled.filter(({ state }) => state.settings.length === 0);
  const without = { ...run, absent: [...unreachable.keys(), ...hostsOf([...failures.keys()])] };
  const rollOver = new RollOver(without, others, changed, broken);
  try {
    if (changed.length > 0) {
      for (const reason of reasons) run.io.print(reason);
      if (changed.some(needsStop)) await declareWithoutUnhealthy(without, others);
      await rollOver.roll(made);
    }
    await declareWithoutUnhealthy(without, others);
  } catch (error) {
    if (!(error instanceof RollOutError)) throw error;
    reasons.push(error.message);
  }
  throw new RollOutError(mergeEqualErrors([...reasons, ...rollOver.failures]).join('\n'));
}

/**
 * Applies declarations through a healthy host while others are not, since `joined` needs them all. A failure
 * is only printed: `joined` tries again.
 */
async function declareWithoutUnhealthy(run: Run, all: readonly TargetWithState[]): Promise<void> {
  const { group } = run;
  const coordinators = all.filter(
    (found) => isKept(found) && found.service.name === (group.commandService ?? found.service.name),
  );
  if (group.declareWithout === undefined || coordinators.length === 0) return;
  const servers = all.filter(isServer);
  const problems = await inParallel(servers, (target) => findOwnProblem(run, target));
  const failing = servers.filter((_, index) => problems[index] !== undefined);
  const unhealthy = [...new Set([...(run.absent ?? []), ...hostsOf(failing)])];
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

/** Runs the group-wide check in a running service, preferably a healthy one. */
async function checkGroup(
  run: Run,
  all: readonly TargetWithState[],
  broken: readonly Target[],
): Promise<void> {
  const { group } = run;
  const coordinators = all.filter(
    ({ service, state }) =>
      state.presence === 'running' && service.name === (group.commandService ?? service.name),
  );
  const coordinator = coordinators.find((found) => !broken.includes(found)) ?? coordinators[0];
  if (coordinator === undefined) return;
  printLines(
    run,
    await runWithErrorLabel(group.name, async () => (await group.check?.(coordinator.host)) ?? ''),
  );
}

/** Lists the reasons of the unreachable hosts, by host. */
function unreachableOf({ hosts }: IGroupControl): ReadonlyMap<string, string> {
  return new Map(
    hosts.flatMap(({ name, unreachable }) => (unreachable === undefined ? [] : [[name, unreachable]])),
  );
}

/** Whether a service runs, and stays up while the missing services are created. */
function isKept({ state }: TargetWithState): boolean {
  return state.presence === 'running' && state.fullStop.length === 0;
}

/** Waits until the group is healthy, and calls `joined`. Waits again if `joined` reports a change. */
async function joinUp(run: Run, all: readonly TargetWithState[], announced: boolean): Promise<void> {
  // Hosts with a bad certificate may never find each other.
  await verify(all, 'files');
  await awaitHealthy(run, all, announced);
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

/** Rebalances the work over the hosts. */
export async function settle(run: Run): Promise<void> {
  const { group } = run;
  const output = await withProgress(
    run.io,
    `${group.name}: still rebalancing`,
    () => runWithErrorLabel(group.name, async () => (await group.settle?.()) ?? ''),
    group.describeProgress?.bind(group),
  );
  printLines(run, output);
}

function printLines({ group, io }: Run, text: string): void {
  for (const line of text.split('\n')) if (line.trim() !== '') io.print(`${group.name}: ${line}`);
}
