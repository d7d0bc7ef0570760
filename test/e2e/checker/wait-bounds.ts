import { Findings } from './findings';
import { CUT_SECONDS } from './network-cut';
import { Promises } from './promises';

/** Limits in seconds how long any publisher of an architecture waits. */
export interface WaitBounds {
  /** Holds for every fault that `faults` does not name. */
  readonly any: number;
  readonly faults?: Readonly<Record<string, number>>;
  /** Names a cut of the only host that has the messages. Its bound counts from the end of the cut. */
  readonly stoppedBy?: string;
}

const VALKEY: WaitBounds = {
  any: 10,
  faults: {
    'kill primary': 8,
    'crash primary': 8,
    'stop primary': 8,
    'pause primary': 8,
    'cut primary off': 8,
    'kill replica': 6,
  },
};

/**
 * Bounds each wait that README and the figures state, at about twice the figure. A short wait gets room for one time-out
 * of its client. `test/checker/wait-bounds.test.ts` holds the bounds against the figures.
 */
export const WAIT_BOUNDS: Readonly<Record<string, WaitBounds>> = {
  // A channel that opens during the election waits 7 s for the dead node.
  quorum: { any: 30, faults: { 'kill leader': 9 } },
  federation: { any: 25 },
  shovel: { any: 20 },
  warren: { any: 25 },
  'warren-moving-store': { any: 30, stoppedBy: 'cut active off' },
  mirrored: { any: 60 },
  ordinary: { any: 30, stoppedBy: 'cut home off' },
  single: { any: 30, stoppedBy: 'cut off' },
  // A node that Mnesia keeps out is restarted after 45 s.
  'ram-nodes': { any: 90, stoppedBy: 'cut RAM node off' },
  rocketmq: { any: 160, faults: { 'kill master': 30, 'lose disk of the master': 45 } },
  'rocketmq-2m-2s': { any: 130, faults: { 'kill master': 50, 'lose disk of the master': 45 } },
  'rocketmq-2m-2s-sync': { any: 160, faults: { 'kill master': 50, 'lose disk of the master': 45 } },
  kafka: {
    any: 100,
    faults: {
      'kill leader': 8,
      'stop leader': 6,
      'pause leader': 12,
      'cut leader off': 12,
      'cut leader and active controller off': 15,
      'fill disk of a leader': 9,
      'lose disk of a leader': 12,
      'kill active controller': 6,
      'pause active controller': 6,
    },
  },
  zookeeper: {
    any: 25,
    faults: {
      'kill leader': 8,
      'stop leader': 8,
      'pause leader': 8,
      'cut leader off': 8,
      'kill follower': 6,
    },
  },
  valkey: VALKEY,
  'valkey-wait': VALKEY,
};

/** Limits in seconds how long a publisher on another node waits when a quorum queue's leader is killed. */
export const ELECTION_BOUND = 2;

/** Finds the bound of a fault. @throws Error for an architecture without bounds */
export function boundOf(architecture: string, fault: string): number {
  const bounds = WAIT_BOUNDS[architecture];
  if (bounds === undefined) throw new Error(`${architecture} has no row in WAIT_BOUNDS`);
  return bounds.faults?.[fault] ?? bounds.any;
}

/** Promises the bounds to the `publishers` of a run, for each fault that it had. */
export function boundedWaits(
  architecture: string,
  publishers: readonly string[],
  { faults }: Pick<Findings, 'faults'>,
): Promises {
  const waits: Record<string, Record<string, { atMost: number }>> = {};
  for (const { fault, waits: waited } of faults) {
    const stopped = WAIT_BOUNDS[architecture]?.stoppedBy === fault ? CUT_SECONDS : 0;
    const atMost = stopped + boundOf(architecture, fault);
    // A wait is charged to the fault in which it ends.
    for (const group of publishers.filter((each) => waited.has(each)))
      (waits[fault] ??= {})[group] = { atMost };
  }
  return { waits };
}
