import { IGroupControl, RollOutError } from './control';
import { Run, Target, ask, inParallel } from './targets';

/** How long a service that reported an error may take to recover. */
const RECOVERY_MILLISECONDS = 5000;
const POLL_MILLISECONDS = 500;

/**
 * Finds the `targets` that are unhealthy themselves. Ignores alarms, and errors from other hosts.
 */
export async function findUnhealthyTargets(run: Run, targets: readonly Target[]): Promise<readonly Target[]> {
  const answers = await inParallel(targets, async (target) => {
    const reason = await problemOf(run, target);
    if (reason !== undefined) run.io.print(`${target.label}: unhealthy: ${reason}`);
    return reason === undefined ? [] : [target];
  });
  return answers.flat();
}

/** Asks once why `target` is unhealthy, apart from alarms and the errors of other hosts. */
export function findOwnProblem({ group }: Run, target: Target): Promise<string | undefined> {
  const without = group.hosts.map(({ name }) => name).filter((name) => name !== target.host);
  return ask(target, (service) => service.ready({ without, ignoresAlarms: true }));
}

async function problemOf(run: Run, target: Target): Promise<string | undefined> {
  let reason = await findOwnProblem(run, target);
  // Counts from the first answer, which may be stale after waiting for an unreachable host.
  const deadline = run.io.now() + RECOVERY_MILLISECONDS;
  while (reason !== undefined && target.service.fault?.isOutOfService !== true && run.io.now() < deadline) {
    await run.io.pause(POLL_MILLISECONDS);
    reason = await findOwnProblem(run, target);
  }
  return reason;
}

/**
 * Picks the next host to change: a broken host, or else a host of the earliest wave.
 * Among equals, picks the first that does not lead. Asks each time, since the lead moves when its host stops.
 * @param hosts names of the hosts that are still to be changed, at least one
 * @param severityOf 2 if all of a host's changing services are broken, 1 for any other broken host, else 0
 */
export async function nextHost(
  run: Run,
  targets: readonly Target[],
  hosts: readonly string[],
  severityOf: (host: string) => number,
): Promise<string> {
  const rank = (host: string): number => {
    const severity = severityOf(host);
    return severity > 0 ? -severity : waveOf(run.group, host);
  };
  const broken = hosts.filter((host) => severityOf(host) > 0);
  const willing = broken.length > 1 ? await withoutObjections(targets, broken) : [];
  const eligible = willing.length > 0 ? willing : hosts;
  const lowest = Math.min(...eligible.map(rank));
  const candidates = eligible.filter((host) => rank(host) === lowest);
  const [first = ''] = candidates;
  if (candidates.length === 1) return first;
  for (const host of candidates) {
    if (
      !(await leads(
        run,
        targets.filter((target) => target.host === host),
      ))
    )
      return host;
  }
  return first;
}

/**
 * Returns the `hosts` on which no service objects to a stop. The last working member is also unhealthy while
 * the others hang, and must not be stopped first.
 */
async function withoutObjections(
  targets: readonly Target[],
  hosts: readonly string[],
): Promise<readonly string[]> {
  const asked = targets.filter(({ host }) => hosts.includes(host));
  const objecting = await inParallel(asked, async ({ host, service }) => {
    try {
      const answer = (await service.mayStop?.())?.answer;
      return answer === 'not-yet' || answer === 'no' ? host : undefined;
    } catch (error) {
      if (error instanceof RollOutError) return undefined;
      throw error;
    }
  });
  return hosts.filter((host) => !objecting.includes(host));
}

function waveOf(group: IGroupControl, host: string): number {
  const waves = group.waves ?? [];
  const wave = waves.findIndex((names) => names.includes(host));
  return wave === -1 ? waves.length : wave;
}

/** Whether any of a host's services leads. No answer counts as no, since the order is only a preference. */
async function leads(run: Run, targets: readonly Target[]): Promise<boolean> {
  for (const target of targets) {
    try {
      if ((await target.service.leads?.()) === true) return true;
    } catch (error) {
      if (!(error instanceof RollOutError)) throw error;
      run.io.print(`${target.label}: cannot determine whether it is the leader: ${error.message}`);
    }
  }
  return false;
}
