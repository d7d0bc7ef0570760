import { RollOutError, ServiceState } from './control';
import { withProgress } from './progress';
import { disrupt, haltIfCancelled, runUninterrupted } from './safe-point';
import { Run, Target, ask, hostsOf, inParallel, describeReplacement } from './targets';

/** A service and its state at the start of the run. */
export interface TargetWithState extends Target {
  readonly state: ServiceState;
}

/** The missing services that were created, and the reasons why others could not be. */
export interface CreationResult {
  readonly created: readonly TargetWithState[];
  readonly failures: ReadonlyMap<TargetWithState, string>;
}

/** Whether `found` runs and differs from what is declared. */
export function hasWork({ state }: TargetWithState): boolean {
  return state.presence === 'running' && (state.settings.length > 0 || !state.current || mustStop(state));
}

/** Whether `found` is known to need a stop before its files are installed. */
export function needsStop({ state }: TargetWithState): boolean {
  return state.settings.length > 0 || state.needsRestart === true || mustStop(state);
}

/** Whether a secret changes that hosts cannot adopt one by one. */
function mustStop(state: ServiceState): boolean {
  return state.fullStop.length > 0;
}

/**
 * Creates all services that are not running, in parallel, since this stops nothing.
 * First stops all services that need a full stop together. Nothing else takes a group down.
 * @returns the created services, and the failures with their reasons
 */
export async function createMissing(run: Run, all: readonly TargetWithState[]): Promise<CreationResult> {
  const stops = all.filter(({ state }) => state.presence === 'running' && mustStop(state));
  const work = (): Promise<CreationResult> => stopAndCreate(run, all, stops);
  const renewed = all.filter(({ state }) => state.presence !== 'running' && state.settings.length > 0);
  if (stops.length > 0 || renewed.some((found) => mayStopOthers(found, all))) return disrupt(work);
  await haltIfCancelled();
  return renewed.length > 0 ? runUninterrupted(work) : work();
}

/** A setting that also differs for a running service may be one of their machine, which must restart. */
function mayStopOthers(
  { host, state: { settings } }: TargetWithState,
  all: readonly TargetWithState[],
): boolean {
  return all.some(
    ({ host: other, state }) =>
      other === host &&
      state.presence === 'running' &&
      state.settings.some((name) => settings.includes(name)),
  );
}

async function stopAndCreate(
  run: Run,
  all: readonly TargetWithState[],
  stops: readonly TargetWithState[],
): Promise<CreationResult> {
  if (stops.length > 0) {
    const secrets = [...new Set(stops.flatMap(({ state }) => state.fullStop))].join(', ');
    const expired = stops.find(({ state }) => state.renewsExpired !== undefined)?.state.renewsExpired;
    const reason =
      expired === undefined
        ? `${secrets} changes, and hosts with the old and the new value cannot work together`
        : `${expired} has expired, so a host that restarts alone could not rejoin`;
    run.io.print(`${run.group.name}: ${reason}: ${hostsOf(stops).join(', ')} stop now, all at the same time`);
    await inParallel(stops, (target) => ask(target, (service) => service.stop()));
  }
  const missing = all.filter((found) => stops.includes(found) || found.state.presence !== 'running');
  const failures = new Map<TargetWithState, string>();
  await inParallel(missing, async (target) => {
    try {
      await withProgress(run.io, `${target.label}: still starting`, () =>
        ask(target, (service) => service.replace()),
      );
    } catch (error) {
      if (!(error instanceof RollOutError)) throw error;
      failures.set(target, error.message);
      return;
    }
    run.io.print(`${target.label}: ${describeCreation(target.state)}`);
  });
  return { created: missing.filter((found) => !failures.has(found)), failures };
}

function describeCreation(state: ServiceState): string {
  if (state.presence === 'absent') return 'created';
  const reasons = [
    ...(state.presence === 'down' ? ['it was down'] : []),
    ...state.fullStop,
    ...state.settings,
  ];
  return describeReplacement(state, reasons);
}
