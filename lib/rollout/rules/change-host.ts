import { Effect, PutChange, RollOutError } from './control';
import { withProgress } from './progress';
import { findOwnProblem } from './order';
import { describeTimeout } from './readiness';
import { disrupt, haltIfCancelled } from './safe-point';
import { awaitSafetyChecks, handOver, warnOfUnavailable } from './safety-checks';
import { TargetWithState } from './missing-services';
import { Run, Target, ask, askUnlessDown, inParallel, isServer, describeReplacement } from './targets';

/** From the weakest to the strongest. */
const EFFECTS: readonly Effect[] = ['none', 'reload', 'restart'];

/** The action that one service needs, and its cause. */
interface Step {
  readonly target: TargetWithState;
  readonly effect: Effect | 'replace';
  readonly reasons: readonly string[];
}

/** What has been done to a host, whose services may not be healthy yet. */
export interface HostChange {
  /** The services that must be healthy before the change is complete. */
  readonly services: readonly TargetWithState[];
  /** Those of them whose files were installed in their running container. */
  readonly installed: readonly TargetWithState[];
  readonly hasStopped: boolean;
  /** Why unhealthy services could not reload. That does not hold up the other hosts. */
  readonly failures: readonly string[];
}

/**
 * Brings one host's services to the declared state with the least disruptive action. Does not wait until they
 * are healthy.
 * @param all every service of the group
 * @param own the host's services that differ
 * @param mustBeHealthy whether a service is expected to be healthy. Safety checks do not wait for the others
 * @param beforeStop is called before the safety checks, if anything must stop
 * @throws RollOutError when a service rejects its change, or must not stop
 */
export async function changeHost(
  run: Run,
  all: readonly TargetWithState[],
  host: string,
  own: readonly TargetWithState[],
  mustBeHealthy: (target: Target) => boolean,
  beforeStop: () => Promise<void>,
): Promise<HostChange> {
  await haltIfCancelled();
  const steps: Step[] = [];
  for (const target of own) {
    if (mustBeHealthy(target)) await run.rollBack?.keep(target);
    steps.push(await prepare(run, target));
  }
  const stopping = listStopping(steps);
  if (run.restartsDrained !== true) await assertInService(run, stopping);
  if (stopping.length > 0) await beforeStop();
  const unchanged = all.filter((target) => target.host === host && isServer(target) && !own.includes(target));
  // A setting that differs for several services may be one of their machine, whose restart stops them all.
  const settings = stopping.flatMap(({ state }) => state.settings);
  const alsoStopped = unchanged.filter(({ state }) => state.settings.some((name) => settings.includes(name)));
  const others = all.filter((target) => target.host !== host && mustBeHealthy(target));
  await warnOfUnavailable(run, host, [...stopping, ...alsoStopped].filter(mustBeHealthy));
  await awaitSafetyChecks(run, others, host, [...stopping, ...alsoStopped], mustBeHealthy);
  if (stopping.length > 0) await run.rollBack?.commit(own);
  const apply = (): Promise<ReadonlyMap<Step, string>> => applySteps(run, host, steps, mustBeHealthy);
  const failures = await (stopping.length > 0 ? disrupt(apply) : apply());
  const awaited = [...own, ...(own.some(isServer) ? unchanged : alsoStopped)];
  return {
    services: all.filter((target) => awaited.includes(target)),
    installed: steps
      .filter((step) => step.effect !== 'replace' && !failures.has(step))
      .map(({ target }) => target),
    hasStopped: stopping.length > 0,
    failures: [...failures.values()],
  };
}

/**
 * Installs new declarations on all hosts at once. They stop nothing, so they need no order.
 * @returns false if a service needs a restart after all, and the hosts must be changed one by one
 */
export async function installDeclarations(run: Run, targets: readonly TargetWithState[]): Promise<boolean> {
  await haltIfCancelled();
  const steps = await inParallel(targets, (target) => prepare(run, target));
  if (listStopping(steps).length > 0) return false;
  // A server may compare its users with those of the others while it reloads.
  if (run.group.sharesDeclarations !== true) for (const step of steps) await act(run, step);
  await inParallel(targets, (target) => askUnlessDown(target, (service) => service.markFilesApplied()));
  return true;
}

function listStopping(steps: readonly Step[]): readonly TargetWithState[] {
  return steps
    .filter(({ effect }) => effect === 'restart' || effect === 'replace')
    .map(({ target }) => target);
}

/** Hands over, then reloads or restarts. Returns the failed reloads of services that are not relied on. */
async function applySteps(
  run: Run,
  host: string,
  steps: readonly Step[],
  mustBeHealthy: (target: Target) => boolean,
): Promise<ReadonlyMap<Step, string>> {
  const stopping = listStopping(steps);
  if (stopping.length > 0) await run.group.plannedStops?.begin(host);
  for (const target of stopping) await handOver(run, target, mustBeHealthy(target));
  const failures = new Map<Step, string>();
  for (const step of steps)
    await withProgress(
      run.io,
      `${step.target.label}: still ${step.effect === 'reload' ? 'reloading' : 'restarting'}`,
      () => act(run, step),
    ).catch((error: unknown) => {
      if (stopping.length > 0 || mustBeHealthy(step.target) || !(error instanceof RollOutError)) throw error;
      failures.set(step, error.message);
    });
  return failures;
}

/** @throws RollOutError if an operator has taken one out of service, which a restart would undo */
async function assertInService(run: Run, targets: readonly Target[]): Promise<void> {
  for (const target of targets.filter(({ service }) => service.fault?.isOutOfService)) {
    const reason = await findOwnProblem(run, target);
    const heading = `${target.label}: not restarted, because that would put it back into service`;
    if (reason !== undefined) throw new RollOutError(describeTimeout(run, heading, [reason]));
  }
}

/**
 * Installs the files, which reveals the action that they need. Skips a container that will be replaced.
 * Replaces one that has ended at once, since that stops nothing.
 */
async function prepare(run: Run, target: TargetWithState): Promise<Step> {
  const { settings } = target.state;
  if (settings.length > 0) return { target, effect: 'replace', reasons: settings };
  const changes = await askUnlessDown(target, (service) => service.put());
  if (changes === undefined) {
    await act(run, { target, effect: 'replace', reasons: ['it was down'] });
    return { target, effect: 'none', reasons: [] };
  }
  const files = pathsOf(changes.filter(({ isRequested }) => !isRequested));
  if (files.length > 0) run.io.print(`${target.label}: changed ${files.join(', ')}`);
  const rank = Math.max(0, ...changes.map(({ effect }) => EFFECTS.indexOf(effect)));
  const effect = EFFECTS[rank] ?? 'none';
  return { target, effect, reasons: pathsOf(changes.filter((change) => change.effect === effect)) };
}

function pathsOf(changes: readonly PutChange[]): readonly string[] {
  return changes.map(({ path }) => path);
}

async function act(run: Run, { target, effect, reasons }: Step): Promise<void> {
  const reason = reasons.join(', ');
  switch (effect) {
    case 'none':
      return;
    case 'reload': {
      const output = await ask(target, (service) => service.reload());
      run.io.print(`${target.label}: reloaded (${reason})`);
      for (const line of run.group.listReloadWarnings?.(output) ?? [])
        run.io.print(`${target.label}: Warning: ${line}`);
      return;
    }
    case 'restart':
      run.io.print(`${target.label}: restarting (${reason})`);
      return start(run, target, () => ask(target, (service) => service.restart()));
    case 'replace':
      return start(run, target, async () => {
        await ask(target, (service) => service.replace());
        run.io.print(`${target.label}: ${describeReplacement(target.state, reasons)}`);
      });
  }
}

function start({ rollBack }: Run, target: Target, restart: () => Promise<void>): Promise<void> {
  return rollBack === undefined ? restart() : rollBack.restart(target, restart);
}
