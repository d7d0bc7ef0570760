/** Measures the CPU that RocketMQ's starter cluster uses without clients. */
import { setTimeout } from 'node:timers/promises';
import { remotingJob } from '../test/e2e/rocketmq/remoting-clients';
import { BenchError } from './command';
import { readCpuTimes } from './container-cpu';
import { sweep } from './engine';
import { Cluster } from './full/cluster';
import { NAME_SERVER_PORT, ROCKETMQ } from './full/rocketmq';
import { synthPrograms } from './machine';
import { Part } from './report';
import { median } from './statistics';

const CPU_ROUNDS = 3;
const [SETTLING_SECONDS, ROUND_SECONDS] = [60, 30];
/** One for each queue of both groups. */
const TRANSACTIONS = 16;
const MAX_CORES = 0.35;
const SERVERS = { brokers: /-broker-[a-z]$/, 'name servers': /-name-server$/, proxies: /-\d-proxy$/ };
type Kind = keyof typeof SERVERS;
const KINDS = Object.keys(SERVERS) as Kind[];

/** @throws BenchError when the deploy or a command fails */
export async function measureIdleRocketMq(): Promise<Part> {
  const cluster = new Cluster({ ...ROCKETMQ, props: {}, lines: [] }, () => undefined);
  try {
    await sweep();
    await cluster.deploy();
    await commitTransactions(cluster);
    await setTimeout(SETTLING_SECONDS * 1000);
    const rounds: Record<Kind, number>[] = [];
    while (rounds.length < CPU_ROUNDS) rounds.push(await measureCpu());
    const all = rounds.map((round) => KINDS.reduce((sum, kind) => sum + round[kind], 0));
    const cores = all.map((milliseconds) => milliseconds / 1000);
    return {
      title: 'Idle RocketMQ',
      method: [
        `The cluster of \`init rocketmq\` commits a few transactions, and then runs without clients. After ${SETTLING_SECONDS} s, each round reads the CPU time of its twelve servers from the cgroups, ${ROUND_SECONDS} s apart.`,
      ],
      programs: [...synthPrograms(), 'RocketMQ 5.5.1'],
      measurements: [
        { what: 'CPU time per second', unit: 'ms', values: all },
        ...KINDS.map((what) => ({
          what,
          unit: 'ms' as const,
          values: rounds.map((round) => round[what]),
          detail: true,
        })),
      ],
      figures: [
        { what: 'RocketMQ: idle cores', value: median(cores), rounds: cores, bound: { atMost: MAX_CORES } },
      ],
      remarks: [],
    };
  } finally {
    await sweep();
    cluster.remove();
  }
}

/** Without its patch, a broker uses far more CPU once it has ended a transaction. */
async function commitTransactions(cluster: Cluster): Promise<void> {
  const { addresses, user, password } = cluster.readAccess();
  const endpoint = addresses.map((address) => `${address}:${NAME_SERVER_PORT}`).join(';');
  const lines = await remotingJob({ endpoint, user, password }, `commit orders ${TRANSACTIONS}`);
  if (lines.length < TRANSACTIONS) throw new BenchError(`only ${lines.length} transactions were committed`);
}

/** Returns milliseconds per second. */
async function measureCpu(): Promise<Record<Kind, number>> {
  const [before, began] = [await readCpuTimes(SERVERS), performance.now()];
  await setTimeout(ROUND_SECONDS * 1000);
  const after = await readCpuTimes(SERVERS);
  const seconds = (performance.now() - began) / 1000;
  const entries = KINDS.map((kind) => [kind, (after[kind] - before[kind]) / seconds] as const);
  return Object.fromEntries(entries) as Record<Kind, number>;
}
