import { MayStop, RollOutError } from './control';
import { Deadline } from './deadline';
import { assertCanRejoin } from './expired-certificates';
import { assertNoValueIsLost } from './kept-values';
import { withProgress } from './progress';
import { adviseLongerTimeout, describeTimeout, pollUntilHealthy } from './readiness';
import { Run, Target, ask, hostsOf, isServer, targetsOf } from './targets';

/** Minimum time for which `mayStop` may say `not-yet`. Replicas of a large queue take minutes to catch up. */
const MAY_STOP_SECONDS = 300;
/** Pause before a service is asked again whether it may stop. */
const POLL_MILLISECONDS = 1000;

/** Prints what clients cannot use while `stops`, services of `host`, are stopped. */
export async function warnOfUnavailable(
  { group, io }: Run,
  host: string,
  stops: readonly Target[],
): Promise<void> {
  const names = stops.map(({ service }) => service.name);
  const warning = (await group.unavailableWithout?.(host, names)) ?? [];
  if (warning.length > 0) io.print(`${group.name}: Warning: ${warning.join(' ')}`);
}

/**
 * Runs the safety checks: waits until `stops`, services of one host, may stop. Sidecars are exempt.
 * @param others services of the other hosts that must be healthy meanwhile. The rest are ignored
 * @param isHealthy whether a service is healthy now. A broken service does not wait for others, so that a bad
 * setting can be reverted.
 * @throws RollOutError when a service must not stop, or still objects after the timeout
 */
export async function awaitSafetyChecks(
  run: Run,
  others: readonly Target[],
  host: string,
  stops: readonly Target[],
  isHealthy: (target: Target) => boolean,
): Promise<void> {
  await assertCanRejoin(run, stops);
  await assertNoValueIsLost(run, stops, isHealthy);
  const waits = createReasonPrinter(run, host);
  if (stops.filter(isServer).some(isHealthy)) {
    const servers = others.filter(isServer);
    const ignored = targetsOf(run.group).filter(
      (target) => isServer(target) && !servers.some(({ label }) => label === target.label),
    );
    const missing = (run.missingHosts ?? []).filter((other) => other !== host);
    if (servers.length === 0 && missing.length > 0)
      throw new RollOutError(
        `${host}: not stopped, because it is the only healthy host without ${missing.join(', ')}`,
      );
    const problems = await pollUntilHealthy(run, servers, hostsOf(ignored), ({ sentence }) => {
      waits(sentence);
    });
    if (problems.length > 0)
      throw new RollOutError(
        describeTimeout(run, `${host}: not stopped, because other hosts are not healthy`, problems),
      );
  }
  const limit = run.group.mayStopTimeoutSeconds ?? Math.max(MAY_STOP_SECONDS, run.group.readyTimeoutSeconds);
  const deadline = new Deadline(run, limit, run.group.mayStopTimeoutSeconds !== undefined);
  await withProgress(
    run.io,
    `${host}: still waiting until it may stop`,
    () => awaitMayStop(run, stops, isHealthy, deadline),
    () => deadline.describe(),
  );
}

/** Asks all of `stops` again until none of them objects any more. */
async function awaitMayStop(
  run: Run,
  stops: readonly Target[],
  isHealthy: (target: Target) => boolean,
  deadline: Deadline,
): Promise<void> {
  const limit = deadline.seconds;
  const waits = new Map(stops.map((target) => [target, createReasonPrinter(run, target.label)]));
  for (;;) {
    const last = (await deadline.findSecondsLeft()) <= 0;
    let objections = 0;
    for (const target of stops) {
      const said = await askMayStop(target, isHealthy(target));
      if (said.answer === 'yes') continue;
      if (said.answer === 'no') throw new RollOutError(`${target.label}: must not stop: ${said.reason}`);
      if (!last) {
        waits.get(target)?.(said.reason);
        objections++;
      } else if (said.answer === 'not-yet' || isHealthy(target)) {
        const isByOption = run.group.readyTimeoutSeconds === run.group.declaredTimeoutSeconds;
        const advice = isByOption && said.answer === 'not-yet' ? `\n${adviseLongerTimeout(limit)}` : '';
        throw new RollOutError(
          `${target.label}: must not stop after ${limit} s: ${deadline.explain(said.reason)}${advice}`,
        );
      } else {
        run.io.print(`${target.label}: ${said.reason} (it is unhealthy, so it is stopped anyway)`);
      }
    }
    if (objections === 0) return;
    // An objection costs a second command, which asks whether the service still runs.
    await deadline.pause(POLL_MILLISECONDS, stops.filter(isServer).length + objections);
  }
}

/**
 * Asks whether `target` may stop. A broken service may be unable to answer. It is then waited for until the
 * timeout but does not fail the run, so that the cause can be reverted.
 */
async function askMayStop(target: Target, isHealthy: boolean): Promise<MayStop> {
  try {
    return (await target.service.mayStop?.()) ?? { answer: 'yes' };
  } catch (error) {
    if (!(error instanceof RollOutError)) throw error;
    if (isHealthy) throw new RollOutError(`${target.label}: ${error.message}`);
    return { answer: 'unknown', reason: error.message };
  }
}

/** Has `target` hand over its work. @throws RollOutError when it fails to, unless it is broken */
export async function handOver(run: Run, target: Target, isHealthy: boolean): Promise<void> {
  try {
    await withProgress(
      run.io,
      `${target.label}: still draining`,
      () => ask(target, async (service) => service.beforeStop?.()),
      run.group.describeProgress?.bind(run.group),
    );
  } catch (error) {
    if (isHealthy || !(error instanceof RollOutError)) throw error;
    run.io.print(`${error.message} (it is unhealthy, so it is stopped anyway)`);
  }
}

/** Returns a function that prints each reason for waiting once. */
function createReasonPrinter(run: Run, label: string): (reason: string) => void {
  const shown = new Set<string>();
  return (reason) => {
    // A falling count of partitions would print a line at each check, and so suppress the amounts.
    const kind = reason.replace(/(?<= )\d+(?= )/g, '#');
    if (!shown.has(kind)) run.io.print(`${label}: waiting: ${reason}`);
    shown.add(kind);
  };
}
