import { RollOutError } from './control';
import { Run, Target, ask, hostsOf, sideBySide } from './targets';

/** How long a service is left alone before it is asked again, in milliseconds: longer each time, since some answers last. */
const POLL_MILLISECONDS = { first: 200, longest: 1000 };
/** How long a question waits by itself: asking costs a booting machine more than waiting. The first is to have news soon. */
const WAIT_SECONDS = { first: 3, later: 10 };

/** A reason why a service does not serve, and the sentence with the name of the host or of its container. */
interface Complaint {
  readonly reason: string;
  readonly sentence: string;
}

/**
 * Waits until all of `targets` serve.
 * @param announced whether it has been told before of all hosts that they serve
 * @throws RollOutError with one line a host that does not, when the group's time is over
 */
export async function awaitServing(run: Run, targets: readonly Target[], announced: boolean): Promise<void> {
  const complaints = await complaintsOf(run, targets, [], announced);
  if (complaints.length > 0) throw notServing(run, complaints);
}

/** The failure of a group that has not served within its time. */
export function notServing({ group }: Run, complaints: readonly string[]): RollOutError {
  return new RollOutError(
    lines(`${group.name} does not serve after ${group.readyTimeoutSeconds} s:`, complaints),
  );
}

/**
 * Waits until all of `targets` serve or the group's time is over, and tells of each host when it serves.
 * @param without hosts whose absence or trouble does not count
 * @param announced whether that has been told before, so that only what holds them up is news
 * @returns one sentence a host that does not serve
 */
export async function complaintsOf(
  run: Run,
  targets: readonly Target[],
  without: readonly string[],
  announced = false,
): Promise<readonly string[]> {
  const { io } = run;
  const started = io.now();
  const seconds = (): string => ((io.now() - started) / 1000).toFixed(1);
  // Hosts that start together complain of the same.
  const shown = new Set<string>();
  const told = ({ reason, sentence }: Complaint): void => {
    // An amount that changes while one waits is no other reason.
    const kind = reason.replace(/(?<= )\d+(?= )/g, '#');
    if (!shown.has(kind)) io.print(`${seconds()} s ${sentence}`);
    shown.add(kind);
  };
  const answers = await sideBySide(hostsOf(targets), async (host) => {
    const own = targets.filter((target) => target.host === host);
    const open = await stillOpen(run, own, without, told);
    if (open.length === 0 && !announced) io.print(`${host}: serves after ${seconds()} s`);
    return open;
  });
  return answers.flatMap((open) => (open.length === 0 ? [] : [open.join('; ')]));
}

/**
 * Waits until all of `targets` serve or the group's time is over.
 * @param told is called for each answer of a service that does not serve yet
 * @returns one sentence a service that does not serve
 */
export async function stillOpen(
  run: Run,
  targets: readonly Target[],
  without: readonly string[],
  told: (complaint: Complaint) => void,
): Promise<readonly string[]> {
  const deadline = run.io.now() + run.group.readyTimeoutSeconds * 1000;
  const answers = await sideBySide(targets, async (target) => {
    const others = [...without, ...(run.absent ?? [])].filter((host) => host !== target.host);
    for (let asked = 1; ; asked++) {
      const left = Math.ceil((deadline - run.io.now()) / 1000);
      const last = left <= 0;
      const wait = asked === 1 ? WAIT_SECONDS.first : WAIT_SECONDS.later;
      const option = last ? { explain: true } : { waitSeconds: Math.min(wait, left) };
      const reason = await ask(target, (service) => service.ready({ without: others, ...option }));
      if (reason === undefined) return undefined;
      const complaint = await complaintOf(target, reason);
      if (last) return complaint.sentence;
      told(complaint);
      await run.io.pause(Math.min(asked * POLL_MILLISECONDS.first, POLL_MILLISECONDS.longest));
    }
  });
  return answers.filter((answer) => answer !== undefined);
}

/** `reason`, or why the container is down, which says more. */
async function complaintOf(target: Target, reason: string): Promise<Complaint> {
  const down = await ask(target, (service) => service.whyDown());
  if (down !== undefined) {
    // Some containers have the name of their host, and others the same one on each.
    const tells = down.split(/[^\w.-]+/).includes(target.host);
    return { reason: down, sentence: tells ? down : `${target.label}: ${down}` };
  }
  // Some reasons name the host of which they tell.
  const named = reason.startsWith(`${target.label} `);
  return { reason, sentence: named ? reason : `${target.label}: ${reason}` };
}

/** A heading with `items` below it. */
export function lines(heading: string, items: readonly string[]): string {
  return [heading, ...items.map((item) => `  ${item}`)].join('\n');
}
