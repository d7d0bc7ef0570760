/** Decides what `recover` does, from what the servers of a group propose. */
import { RollOutError } from './control';
import { lines } from './readiness';

/** The step with which one host continues without the others. */
export const ALONE = 'alone';
/** Reported by a server that has no data, and no step to take. */
const EMPTY = 'empty';

/** An action of a product's `Recovery.command` on one server. */
export interface RecoveryStep {
  readonly host: string;
  readonly service: string;
  readonly action: string;
  /** Lines that say what happens, and what may be lost. */
  readonly effects: readonly string[];
}

/** A server's answer to `plan`. It has no action if the server needs nothing. */
export interface ServerReport extends Pick<RecoveryStep, 'host' | 'service'> {
  readonly action?: string;
  readonly effects?: readonly string[];
  /** Why a running server cannot recover. */
  readonly obstacle?: string;
  /** Why the server is not running, or is unreachable. */
  readonly down?: string;
  /** Whether `down` only says why this computer cannot ask it. */
  readonly isUnknown?: boolean;
  /** Whether `down` only says that its machine or Docker engine does not answer. */
  readonly isSilent?: boolean;
}

/** What the user confirms. */
export interface RecoveryPlan {
  readonly steps: readonly RecoveryStep[];
  readonly warning: string;
}

/** What the user has named. */
export interface RecoveryScope {
  readonly stack: string;
  readonly group: string;
  readonly host?: string;
  readonly survivorLimit?: string;
}

export function listSteps(reports: readonly ServerReport[]): readonly RecoveryStep[] {
  return reports.flatMap(({ host, service, action = EMPTY, effects = [] }) =>
    action === EMPTY ? [] : { host, service, action, effects },
  );
}

/** @throws RollOutError if no recovery is needed, or if none is safe */
export function planRecovery(scope: RecoveryScope, reports: readonly ServerReport[]): RecoveryPlan {
  const named = reports.filter(({ host }) => host === (scope.host ?? host));
  if (named.every(({ down }) => down !== undefined))
    throw reject(
      scope,
      lines(`${scope.host ?? scope.group} is not running. Start the surviving host first:`, listDown(named)),
    );
  // After lost disks, users name the survivor, but the steps belong to the empty hosts.
  const own = listSteps(named);
  const steps = own.length > 0 ? own : listSteps(reports);
  if (steps.length === 0) throw reject(scope, explainNoStep(scope, reports));
  const survivor = steps.find(({ action }) => action === ALONE);
  if (survivor !== undefined) assertAlone(scope, survivor.host, reports);
  const [down, obstacles] = [listDown(reports), listObstacles(reports)];
  const unasked = listHosts(reports.filter(({ isSilent, isUnknown }) => isSilent === true || isUnknown));
  const warning = [
    ...(unasked.length > 0
      ? [`${unasked.join(', ')} cannot be reached, and may still serve clients unless switched off.`]
      : []),
    ...(obstacles.length > 0 ? [lines('These hosts are running, but report an error:', obstacles)] : []),
    ...(down.length > 0
      ? [lines('If you can bring these back, do that instead. It loses nothing:', down)]
      : []),
    ...steps.map(({ host, service, effects }) => lines(`${host} (${service}):`, effects)),
    ...(survivor !== undefined && scope.survivorLimit !== undefined ? [scope.survivorLimit] : []),
  ];
  return { steps, warning: warning.join('\n') };
}

function assertAlone(scope: RecoveryScope, survivor: string, reports: readonly ServerReport[]): void {
  if (survivor !== (scope.host ?? survivor))
    throw reject(scope, `The host that has no majority is ${survivor}, not ${scope.host}.`);
  const running = listHosts(
    reports.filter(({ host, down, action }) => host !== survivor && down === undefined && action !== EMPTY),
  );
  if (running.length > 0)
    throw reject(
      scope,
      `${survivor} cannot continue alone while other hosts are running: ${running.join(', ')}. ` +
        'There would be two clusters. Repair the network between them, or shut the others down.',
    );
}

function explainNoStep({ group, survivorLimit }: RecoveryScope, reports: readonly ServerReport[]): string {
  const running = listHosts(reports.filter(({ down }) => down === undefined));
  const limit = 2 * running.length > listHosts(reports).length ? undefined : survivorLimit;
  const obstacles = listObstacles(reports);
  if (limit === undefined && obstacles.length === 0)
    return `${group} needs no recovery: no server reports a lost majority, or waits for lost data.`;
  const reasons = lines(`${group} cannot be recovered now:`, [...obstacles, ...listDown(reports)]);
  return limit === undefined ? reasons : `${reasons}\n${limit}`;
}

function listHosts(reports: readonly ServerReport[]): readonly string[] {
  return [...new Set(reports.map(({ host }) => host))];
}

function listObstacles(reports: readonly ServerReport[]): readonly string[] {
  return reports.flatMap(({ host, obstacle }) => (obstacle === undefined ? [] : `${host}: ${obstacle}`));
}

function listDown(reports: readonly ServerReport[]): readonly string[] {
  return [...new Set(reports.flatMap(({ host, down }) => (down === undefined ? [] : `${host}: ${down}`)))];
}

function reject({ stack }: RecoveryScope, reason: string): RollOutError {
  return new RollOutError(`${reason}\nFor the next step: npx cdktf-brokers status ${stack}`);
}
