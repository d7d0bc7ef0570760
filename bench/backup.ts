/** Measures what a backup of Valkey costs: in time, in pauses of writers, and in memory. */
import { createClient } from '@redis/client';
import { randomBytes } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { BenchError, must } from './command';
import { Deployment } from './deployment';
import { sweep } from './engine';
import { PREFIX } from './names';
import { Part, ratio } from './report';

const ROUNDS = 3;
const [VALUE_BYTES, BATCH] = [10_000, 500];
const [SMALL, LARGE] = [1e8, 1e9];
const KEEPER = `${PREFIX}cache-2-backup`;
const NODE = '/opt/brokers/bin/backup-node';
/** Prints the peak memory usage of a command or any of its children, in KiB. */
const PEAK = `import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)`;

type Tell = (...command: (string | Buffer)[]) => Promise<unknown>;

/** Holds the costs of one backup. */
interface Cost {
  readonly seconds: number;
  readonly pauseSeconds: number;
  readonly bytes: number;
}

/** @throws BenchError when something does not become healthy */
export async function measureBackup(say: (line: string) => void): Promise<Part> {
  const deployment = new Deployment('backup-app');
  try {
    await sweep();
    await deployment.deploy();
    const { address: host, password } = await deployment.outputs<Record<'address' | 'password', string>>();
    const socket = { host, reconnectStrategy: false } as const;
    const client = await createClient({ username: 'administrator', password, RESP: 2, socket })
      .on('error', () => undefined)
      .connect();
    const tell: Tell = (...command) => client.sendCommand(command);
    const costs = { [SMALL]: [] as Cost[], [LARGE]: [] as Cost[] };
    try {
      for (const bytes of [SMALL, LARGE]) {
        for (let round = 1; round <= ROUNDS; round++) {
          await fill(tell, bytes);
          const cost = await costOf(tell);
          costs[bytes]?.push(cost);
          say(`  round ${round}: ${bytes / 1e6} MB in ${cost.seconds.toFixed(1)} s`);
        }
      }
    } finally {
      client.destroy();
    }
    return part(
      costs[SMALL] ?? [],
      costs[LARGE] ?? [],
      await must('docker', ['exec', KEEPER, 'restic', 'version']),
    );
  } finally {
    await sweep();
    deployment.remove();
  }
}

/** Gives every key a new random value, so that restic can neither compress nor deduplicate the data. */
async function fill(tell: Tell, bytes: number): Promise<void> {
  for (let first = 0; first < bytes / VALUE_BYTES; first += BATCH) {
    await keepSchedulesAway(first);
    const pairs = Array.from({ length: BATCH }, (_, index) => [
      `key:${first + index}`,
      randomBytes(VALUE_BYTES),
    ]);
    await tell('MSET', ...pairs.flat());
    if ((await tell('WAIT', '2', '60000')) !== 2) throw new BenchError('the replicas do not follow');
  }
}

/** Keeps the backup sidecars from starting a scheduled backup for two minutes. */
async function keepSchedulesAway(key: number): Promise<void> {
  if (key % (40 * BATCH) !== 0) return;
  for (const host of [1, 2, 3])
    await must('docker', ['exec', `${PREFIX}cache-${host}-backup`, NODE, 'yield']);
}

async function costOf(tell: Tell): Promise<Cost> {
  const started = performance.now();
  const run = { isOver: false };
  const taken = must('docker', ['exec', KEEPER, 'python3', '-c', PEAK, NODE, 'take', 'command']).finally(
    () => (run.isOver = true),
  );
  const writing = async (): Promise<number> => {
    let longest = 0;
    while (!run.isOver) {
      const before = performance.now();
      await tell('SET', 'probe', String(before));
      await tell('WAIT', '1', '60000');
      longest = Math.max(longest, performance.now() - before);
      await setTimeout(10);
    }
    return longest;
  };
  const [peak, longest] = await Promise.all([taken, writing()]);
  return {
    seconds: (performance.now() - started) / 1000,
    pauseSeconds: longest / 1000,
    bytes: Number(peak) * 1024,
  };
}

function part(small: readonly Cost[], large: readonly Cost[], restic: string): Part {
  const all = (costs: readonly Cost[], what: keyof Cost): number[] => costs.map((cost) => cost[what]);
  return {
    title: 'Backup',
    method: [
      `Valkey on three hosts gets new random values of ${VALUE_BYTES} bytes before each backup, which goes into a folder.`,
      'The time includes pruning the previous backup. A writer meanwhile sets one key every 10 ms, and waits for one replica.',
      'The memory is the peak of restic or its script.',
    ],
    programs: ['Valkey 9.1', restic.split(' ').slice(0, 2).join(' ')],
    measurements: [
      { what: 'backup of 100 MB', unit: 's', values: all(small, 'seconds') },
      { what: 'backup of 1 GB', unit: 's', values: all(large, 'seconds') },
      { what: 'longest write meanwhile', unit: 's', values: all(large, 'pauseSeconds'), detail: true },
      { what: 'memory of restic', unit: 'bytes', values: all(large, 'bytes'), detail: true },
    ],
    figures: [
      ratio('backup: 1 GB / 100 MB', all(large, 'seconds'), all(small, 'seconds'), { atMost: 12 }),
      {
        what: 'backup: longest write, seconds',
        value: Math.max(...all(large, 'pauseSeconds')),
        bound: { atMost: 1 },
      },
      {
        what: 'backup: memory / data',
        value: Math.max(...all(large, 'bytes')) / LARGE,
        bound: { atMost: 0.5 },
      },
    ],
    remarks: ['The three servers, restic and the writer share the cores and the disk here.'],
  };
}
