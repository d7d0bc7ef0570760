import { Findings } from './findings';
import { CUT_SECONDS } from './network-cut';
import { Promises } from './promises';

/** Upper bounds, in seconds, for how long any publisher of an architecture waits. */
export interface WaitBounds {
  /** Applies to every fault that is not listed in `faults`. */
  readonly any: number;
  readonly faults?: Readonly<Record<string, number>>;
  /**
   * The fault that cuts clients off from their queue's host. Its bound counts from the end of the partition.
   */
  readonly stoppedBy?: string;
}

const VALKEY: WaitBounds = {
  any: 16,
  faults: {
    'stop primary': 6,
    'stop host of the primary': 8,
    'stall primary briefly': 8,
    'kill replica': 6,
    'restart all': 20,
    'pause primary': 20,
    'freeze primary': 18,
    'power cut': 45,
  },
};

/**
 * A bound for each wait that the page of figures states, at about twice the stated figure. Short waits get
 * room for one client timeout. `test/checker/wait-bounds.test.ts` compares the bounds with the
 * figures.
 */
export const WAIT_BOUNDS: Readonly<Record<string, WaitBounds>> = {
  // A channel that opens during the election waits 7 s for the dead node.
  quorum: { any: 30, faults: { 'kill leader': 9 }, stoppedBy: 'cut one link' },
  federation: { any: 25 },
  shovel: { any: 20 },
  warren: { any: 25 },
  'warren-moving-store': { any: 30, stoppedBy: 'cut active off' },
  mirrored: { any: 60 },
  ordinary: { any: 30, stoppedBy: 'cut home off' },
  single: { any: 30, stoppedBy: 'cut off' },
  // A node that Mnesia does not let rejoin is restarted after 45 s.
  'ram-nodes': { any: 90, stoppedBy: 'cut RAM node off' },
  rocketmq: {
    any: 160,
    faults: {
      'kill master': 50,
      'stop master': 8,
      'lose disk of the master': 45,
      'power cut': 400,
      'restart all': 400,
    },
  },
  'rocketmq-2m-2s': { any: 130, faults: { 'kill master': 50, 'lose disk of the master': 45 } },
  'rocketmq-2m-2s-sync': { any: 160, faults: { 'kill master': 50, 'lose disk of the master': 45 } },
  kafka: {
    any: 100,
    faults: {
      'kill leader': 22,
      'stop leader': 11,
      'pause leader': 24,
      'cut leader off': 24,
      'cut leader and active controller off': 30,
      'cut leader off from its peers': 34,
      'fill disk of a leader': 10,
      'lose disk of a leader': 24,
      'kill active controller': 6,
      'pause active controller': 6,
      'power cut': 200,
    },
  },
  'kafka-fast': { any: 15, faults: { 'kill leader': 8, 'pause leader': 12, 'cut leader off': 12 } },
  zookeeper: {
    any: 22,
    faults: {
      'kill leader': 8,
      'stop leader': 8,
      'pause leader': 8,
      'cut leader off': 8,
      'kill follower': 6,
    },
  },
  valkey: VALKEY,
  'valkey-wait': { any: 30, faults: { 'stop primary': 6 } },
  // No write is confirmed until the failed host is a replica again.
  'valkey-wait-all': {
    any: 46,
    faults: { 'kill primary': 30, 'stop primary': 30 },
    stoppedBy: 'cut primary off',
  },
};

/**
 * Upper bound, in seconds, for how long a publisher on another node waits when a quorum queue's leader is
 * killed.
 */
export const ELECTION_BOUND = 2;

/** Finds the bound of a fault. @throws Error for an architecture without bounds */
export function boundOf(architecture: string, fault: string): number {
  const bounds = WAIT_BOUNDS[architecture];
  if (bounds === undefined) throw new Error(`${architecture} has no row in WAIT_BOUNDS`);
  return bounds.faults?.[fault] ?? bounds.any;
}

/** Turns the bounds into guarantees for the `publishers` of a run, for each fault that occurred in it. */
export function boundedWaits(
  architecture: string,
  publishers: readonly string[],
  { faults }: Pick<Findings, 'faults'>,
): Promises {
  const waits: Record<string, Record<string, { atMost: number }>> = {};
  for (const { fault, waits: waited } of faults) {
    const stopped = WAIT_BOUNDS[architecture]?.stoppedBy === fault ? CUT_SECONDS : 0;
    const atMost = stopped + boundOf(architecture, fault);
    // A wait is attributed to the fault during which it ends.
    for (const group of publishers.filter((each) => waited.has(each)))
      (waits[fault] ??= {})[group] = { atMost };
  }
  return { waits };
}
