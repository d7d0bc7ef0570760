/** Measures the CPU that RabbitMQ's hosts use without any client, with and without monitoring and backups. */
import { setTimeout } from 'node:timers/promises';
import { must } from './command';
import { PRINT_CPU_TIME } from './container-cpu';
import { Deployment } from './deployment';
import { sweep } from './engine';
import { brokerPrograms } from './machine';
import { PREFIX } from './names';
import { Part, ratio } from './report';
import { median } from './statistics';

const HOSTS = 3;
const ROUNDS = 2;
/** The least frequent probe runs once in this period. */
const ROUND_SECONDS = 120;
/** The first backup runs during this time. */
const SETTLING_SECONDS = 60;
/** Prints the CPU time in milliseconds of the container, then of its broker process. */
const PRINT_TIMES = `${PRINT_CPU_TIME}
cat /proc/[0-9]*/stat | awk '$2 == "(beam.smp)" && $14 + $15 > most { most = $14 + $15 } END { print 10 * most }'`;

/** CPU time of one host in milliseconds. */
interface Times {
  readonly all: number;
  /** The time used outside the broker process: probes, health checks, exporters and the backup sidecar. */
  readonly own: number;
}

/** @throws BenchError when the deploy fails */
export async function measureIdle(say: (line: string) => void): Promise<Part> {
  const deployment = new Deployment('idle-app');
  try {
    await sweep();
    await deployment.deploy();
    await setTimeout(SETTLING_SECONDS * 1000);
    const [plain, watched]: [Times[], Times[]] = [[], []];
    for (let round = 1; round <= ROUNDS; round++) {
      const [ofPlain, ofWatched] = await Promise.all([usedPerSecond('plain'), usedPerSecond('watched')]);
      plain.push(ofPlain);
      watched.push(ofWatched);
      say(`  round ${round}: plain ${ofPlain.all.toFixed(0)} ms, watched ${ofWatched.all.toFixed(0)} ms`);
    }
    return await part(plain, watched);
  } finally {
    await sweep();
    deployment.remove();
  }
}

async function part(plain: readonly Times[], watched: readonly Times[]): Promise<Part> {
  const values = (rounds: readonly Times[], key: keyof Times): number[] => rounds.map((each) => each[key]);
  const percent = values(watched, 'own').map((milliseconds) => milliseconds / 10);
  return {
    title: 'Idle',
    method: [
      'Two clusters of three RabbitMQ hosts run side by side without clients. One has monitoring and a daily backup.',
      `Each round reads the CPU time of all their containers from the cgroups, ${ROUND_SECONDS} s apart. The values are milliseconds per second and host.`,
      'The probes are all processes except the broker: health checks, reports, the node exporter and the backup sidecar.',
    ],
    programs: await brokerPrograms(),
    measurements: Object.entries({
      'plain host': plain,
      'host with monitoring and backups': watched,
    }).flatMap(([what, rounds]) => [
      { what, unit: 'ms' as const, values: values(rounds, 'all') },
      { what: 'our probes', unit: 'ms' as const, values: values(rounds, 'own'), detail: true },
    ]),
    figures: [
      ratio('idle: CPU with monitoring and backups / without', values(watched, 'all'), values(plain, 'all')),
      {
        what: 'idle: our probes, % of one core a host',
        value: median(percent),
        rounds: percent,
        bound: { atMost: 3 },
      },
    ],
    remarks: ['The monitoring host is not counted.'],
  };
}

async function usedPerSecond(cluster: string): Promise<Times> {
  const [before, began] = [await usedSoFar(cluster), performance.now()];
  await setTimeout(ROUND_SECONDS * 1000);
  const after = await usedSoFar(cluster);
  const seconds = (performance.now() - began) / 1000;
  return { all: (after.all - before.all) / seconds, own: (after.own - before.own) / seconds };
}

async function usedSoFar(cluster: string): Promise<Times> {
  const names = await must('docker', ['ps', `--filter=name=^${PREFIX}${cluster}-`, '--format={{.Names}}']);
  let [all, brokers] = [0, 0];
  for (const name of names.split('\n')) {
    const printed = await must('docker', ['exec', name, 'sh', '-c', `{ ${PRINT_TIMES}; } 2>/dev/null`]);
    const [container = Number.NaN, broker = Number.NaN] = printed.split('\n').map(Number);
    all += container;
    brokers += broker;
  }
  return { all: all / HOSTS, own: (all - brokers) / HOSTS };
}
