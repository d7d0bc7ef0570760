import { QUOTA_INTERVAL_SECONDS } from './command-quota';
import { RollOutError } from './control';
import { Deadline } from './deadline';
import { mergeEqualErrors } from './equal-errors';
import { withProgress } from './progress';
import { Run, Target, ask, hostsOf, inParallel, targetsOf } from './targets';
import { canWaitingHelp, isPartOfStart } from './timeout-advice';

/** Pause before a service is asked again. It grows each time, since some states last long. */
const POLL_MILLISECONDS = { first: 200, longest: 1000 };
/**
 * How long one readiness check waits on the host. Polling costs a booting machine more than waiting.
 * The first wait is short, so that progress is printed soon.
 */
const WAIT_SECONDS = { first: 3, later: 10 };

/** Why a service is unhealthy, and the same reason as a sentence that names the host or container. */
interface HealthProblem {
  readonly reason: string;
  readonly sentence: string;
  /** Set if its container is not running. */
  readonly isDown?: true;
}

/**
 * Waits until all `targets` are healthy.
 * @param announced whether all hosts were already reported as healthy
 * @throws RollOutError after the group's timeout, with one line for each unhealthy host
 */
export async function awaitHealthy(run: Run, targets: readonly Target[], announced: boolean): Promise<void> {
  const problems = await awaitAndListProblems(run, targets, [], announced);
  if (problems.length > 0) throw notHealthyError(run, problems);
}

/** Builds the error for a group that is not healthy in time. */
export function notHealthyError(run: Run, problems: readonly string[]): RollOutError {
  return new RollOutError(describeTimeout(run, `${run.group.name} is not healthy`, problems));
}

/**
 * Describes a wait for health that has failed, and what helps. Names the option only where it has set that
 * time, and a longer wait can help.
 */
export function describeTimeout({ group }: Run, heading: string, problems: readonly string[]): string {
  const seconds = group.readyTimeoutSeconds;
  const faults = targetsOf(group).flatMap(({ host, service: { fault } }) =>
    fault === undefined ? [] : { ...fault, causes: fault.causes.map((cause) => ({ host, ...cause })) },
  );
  const hasWaited = !faults.some(({ isOutOfService }) => isOutOfService);
  const text = lines(
    hasWaited ? `${heading} after ${seconds} s:` : `${heading}:`,
    mergeEqualErrors(problems),
  );
  if (!canWaitingHelp(faults))
    return [text, ...(group.advise?.(faults.flatMap(({ causes }) => causes)) ?? [])].join('\n');
  return seconds === group.declaredTimeoutSeconds ? `${text}\n${adviseLongerTimeout(seconds)}` : text;
}

/** Says how to wait for longer than `seconds`. */
export function adviseLongerTimeout(seconds: number): string {
  return `If the host is only slow, raise readyTimeoutSeconds above ${seconds} and try again.`;
}

/**
 * Waits until all `targets` are healthy or the group's timeout expires. Reports each host that is healthy.
 * @param without hosts whose absence or errors are ignored
 * @param announced whether the hosts were already reported, so that only delays are printed
 * @returns one sentence for each unhealthy host
 */
export async function awaitAndListProblems(
  run: Run,
  targets: readonly Target[],
  without: readonly string[],
  announced = false,
): Promise<readonly string[]> {
  const { io } = run;
  const started = io.now();
  const seconds = (): string => ((io.now() - started) / 1000).toFixed(1);
  // Hosts that start together give the same reasons.
  const shown = new Set<string>();
  const report = ({ reason, sentence }: HealthProblem): void => {
    // A number that changes during the wait does not make a new reason.
    const kind = reason.replace(/(?<= )\d+(?= )/g, '#');
    if (!shown.has(kind)) io.print(`${seconds()} s ${sentence}`);
    shown.add(kind);
  };
  const deadline = Deadline.forHealth(run);
  const answers = await inParallel(hostsOf(targets), async (host) => {
    const own = targets.filter((target) => target.host === host);
    const problems = await pollUntilHealthy(run, own, without, report, deadline);
    if (problems.length === 0 && !announced) io.print(`${host}: healthy after ${seconds()} s`);
    return problems;
  });
  return answers.flatMap((own) => (own.length === 0 ? [] : [own.join('; ')]));
}

/**
 * Waits until all `targets` are healthy or the group's timeout expires. Does not wait for one that an
 * operator has taken out of service.
 * @param report is called for each answer of a service that is not healthy yet
 * @returns one sentence for each unhealthy service
 */
export async function pollUntilHealthy(
  run: Run,
  targets: readonly Target[],
  without: readonly string[],
  report: (problem: HealthProblem) => void,
  deadline = Deadline.forHealth(run),
): Promise<readonly string[]> {
  const states = new Map<Target, HealthProblem>();
  const awaited = new Set(targets);
  // The reasons of a normal first start read like faults, so they are shown only once it takes long.
  const quietUntil = run.io.now() + (run.group.readyTimeoutSeconds * 1000) / 2;
  const isStarting = ({ service }: Target, problem: HealthProblem | undefined): boolean =>
    run.group.isNew === true && run.io.now() < quietUntil && !problem?.isDown && isPartOfStart(service.fault);
  const poll = async (target: Target): Promise<string | undefined> => {
    const others = [...without, ...(run.missingHosts ?? [])].filter((host) => host !== target.host);
    const hasQuota = target.service.hasCommandQuota === true;
    let known: { readonly reason: string; readonly problem: HealthProblem } | undefined;
    for (let asked = 1; ; asked++) {
      const left = await deadline.findSecondsLeft();
      const last = left <= 0;
      const wait = asked === 1 ? WAIT_SECONDS.first : WAIT_SECONDS.later;
      // The host answers as soon as the service is healthy, so rare commands delay nothing.
      const neighbours = [...awaited].filter(({ host }) => host === target.host).length;
      const retrySeconds = Math.min(asked === 1 ? wait : neighbours * QUOTA_INTERVAL_SECONDS, left);
      const option = last
        ? { explain: true }
        : { waitSeconds: Math.min(wait, left), ...(hasQuota && { retrySeconds }) };
      const query = { without: others, ignoresAlarms: run.countsAlarms !== true, ...option };
      const began = run.io.now();
      const reason = await ask(target, (service) => service.ready(query));
      if (reason === undefined) return undefined;
      const problem =
        hasQuota && known?.reason === reason ? known.problem : await explainProblem(target, reason);
      known = { reason, problem };
      if (last) return deadline.explain(problem.sentence);
      if (target.service.fault?.isOutOfService === true) return problem.sentence;
      states.set(target, problem);
      if (asked > 1 || problem.isDown) await run.rollBack?.check(target, problem.isDown && problem.sentence);
      const starting = `${target.host}: starting`;
      report(isStarting(target, problem) ? { reason: starting, sentence: starting } : problem);
      // A command that does not reach the host ends early.
      if (hasQuota) await run.io.pause(Math.max(0, began + retrySeconds * 1000 - run.io.now()));
      else await deadline.pause(Math.min(asked * POLL_MILLISECONDS.first, POLL_MILLISECONDS.longest));
    }
  };
  const answers = await deadline.measureDuring(() =>
    inParallel(targets, (target) =>
      withProgress(
        run.io,
        `${target.label}: not ready yet`,
        () => poll(target).finally(() => awaited.delete(target)),
        async () => {
          const problem = states.get(target);
          return isStarting(target, problem)
            ? 'starting'
            : (await deadline.describe()) || (problem?.reason ?? '');
        },
      ),
    ),
  );
  return answers.filter((answer) => answer !== undefined);
}

/** Explains `reason`, or else why the container is down, which says more. */
async function explainProblem(target: Target, reason: string): Promise<HealthProblem> {
  const down = await ask(target, (service) => service.whyDown());
  if (down !== undefined) {
    // Some containers are named after their host. Others have the same name on every host.
    const namesHost = down.split(/[^\w.-]+/).includes(target.host);
    return { reason: down, sentence: namesHost ? down : `${target.label}: ${down}`, isDown: true };
  }
  // Some reasons already name their host.
  const named = reason.startsWith(`${target.label} `);
  return { reason, sentence: named ? reason : `${target.label}: ${reason}` };
}

/** Formats a heading with `items` below it. */
export function lines(heading: string, items: readonly string[]): string {
  return [heading, ...items.map((item) => `  ${item}`)].join('\n');
}
