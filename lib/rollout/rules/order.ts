import { IGroupControl, RollOutError } from './control';
import { Run, Target, ask, sideBySide } from './targets';

/** How long a service that has complained may take to say that it serves after all, in milliseconds. */
const PATIENCE_MILLISECONDS = 5000;
const POLL_MILLISECONDS = 500;

/**
 * Those of `targets` that have trouble of their own: one that only suffers from other hosts is none of them, e.g. from
 * an alarm that one host raises for all.
 */
export async function brokenOf(run: Run, targets: readonly Target[]): Promise<readonly Target[]> {
  const answers = await sideBySide(targets, async (target) => {
    const reason = await troubleOf(run, target);
    if (reason !== undefined) run.io.print(`${target.label}: does not serve: ${reason}`);
    return reason === undefined ? [] : [target];
  });
  return answers.flat();
}

async function troubleOf(run: Run, target: Target): Promise<string | undefined> {
  const without = run.group.hosts.map(({ name }) => name).filter((name) => name !== target.host);
  const ready = (): Promise<string | undefined> => ask(target, (service) => service.ready({ without }));
  let reason = await ready();
  // From the first answer on: one that has waited for a host that is cut off tells of a moment that is over.
  const deadline = run.io.now() + PATIENCE_MILLISECONDS;
  while (reason !== undefined && run.io.now() < deadline) {
    await run.io.pause(POLL_MILLISECONDS);
    reason = await ready();
  }
  return reason;
}

/**
 * The one of `hosts` that is changed next: one that does not serve, else one of the earliest wave; among equals the first
 * declared one that does not lead. Who leads is asked each time, since a lead moves when its host stops.
 * @param hosts names of the hosts that are still to be changed, at least one
 * @param troubleOf 2 for a host of which nothing serves that is to be changed, 1 for one of which something does, else 0
 */
export async function nextHost(
  run: Run,
  targets: readonly Target[],
  hosts: readonly string[],
  troubleOf: (host: string) => number,
): Promise<string> {
  const rank = (host: string): number => {
    const trouble = troubleOf(host);
    return trouble > 0 ? -trouble : waveOf(run.group, host);
  };
  const lowest = Math.min(...hosts.map(rank));
  const candidates = hosts.filter((host) => rank(host) === lowest);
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

function waveOf(group: IGroupControl, host: string): number {
  const waves = group.waves ?? [];
  const wave = waves.findIndex((names) => names.includes(host));
  return wave === -1 ? waves.length : wave;
}

/** Whether one of a host's services leads. One that can't tell doesn't: the order is a courtesy, no condition. */
async function leads(run: Run, targets: readonly Target[]): Promise<boolean> {
  for (const target of targets) {
    try {
      if ((await target.service.leads?.()) === true) return true;
    } catch (error) {
      if (!(error instanceof RollOutError)) throw error;
      run.io.print(`${target.label}: does not tell whether it leads: ${error.message}`);
    }
  }
  return false;
}
