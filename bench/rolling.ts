/** Compares a deploy that restarts every broker with a script that does the same. */
import { setTimeout } from 'node:timers/promises';
import { Traffic } from '../test/e2e/traffic/traffic';
import { timeRounds } from './alternation';
import { BenchError, must } from './command';
import { sweep } from './engine';
import { Cluster } from './full/cluster';
import { KAFKA } from './full/kafka';
import { FullProduct, IWorkload, Operation, Stage } from './full/product';
import { RABBITMQ } from './full/rabbitmq';
import { GROWTH, ROLLING_CHANGE } from './full/results';
import { ROCKETMQ } from './full/rocketmq';
import { synthPrograms, terraformProgram } from './machine';
import { Figure, Measurement, Part, ratio } from './report';

/** One comparison. The fixed cost of a deploy weighs more with little data. */
interface Comparison {
  readonly stage: Stage;
  readonly rounds: number;
  readonly atMost: number;
}

const A_TENTH: Comparison = { stage: 'a tenth', rounds: 2, atMost: 1.5 };
const COMPARISONS: readonly (readonly [FullProduct, readonly Comparison[]])[] = [
  [RABBITMQ, [A_TENTH, { stage: 'full', rounds: 1, atMost: 1.25 }]],
  [KAFKA, [A_TENTH]],
  [ROCKETMQ, [{ ...A_TENTH, rounds: 1 }]],
];
/** A Java client takes most of a core at first, which would slow down whatever is measured first. */
const CLIENT_WARM_UP_MILLISECONDS = 15_000;
const METHOD = [
  'The clusters are those of the `full` benchmarks, filled to a tenth, and RabbitMQ also completely. Under numbered traffic, `cdktf deploy` of a changed setting alternates with a script that restarts the brokers. The script validates no configuration.',
  "RabbitMQ's script runs `await_online_quorum_plus_one`, `drain`, `docker restart` and `await_startup`, and waits until the replicas have caught up, as a deploy does. It ends with `rebalance all`. It runs once before the rounds, because the first restart after a fill reads more of the log.",
  "Kafka's runs `docker restart`, and `kafka-topics` until no partition is under-replicated. It ends with `kafka-leader-election`.",
  "RocketMQ's runs `docker restart`, and the broker's health check until it is in sync. A stopped master hands over by itself.",
];

/** @throws BenchError if a restart fails, or loses a message */
export async function measureRolling(say: (line: string) => void, factor: number): Promise<Part> {
  const measurements: Measurement[] = [];
  const figures: Figure[] = [];
  const releases: string[] = [];
  for (const [product, comparisons] of COMPARISONS) {
    await sweep();
    const cluster = new Cluster(product, () => undefined);
    try {
      await cluster.deploy();
      releases.push(...(new RegExp(`${product.title} [\\d.]+`).exec(await cluster.awaitHealthy()) ?? []));
      const workload = await product.createWorkload(cluster, factor);
      for (const { stage, rounds, atMost } of comparisons) {
        const share = stage === 'full' ? factor : factor / GROWTH;
        const { first, deploy, script } = await compare(
          cluster,
          workload,
          share,
          rounds,
          product === RABBITMQ,
        );
        const name = `${product.title}, ${stage}`;
        say(`  ${name}: deploy ${formatSeconds(deploy)}, script ${formatSeconds(script)}`);
        const times = { 'first restart by the script': first, 'cdktf deploy': deploy, script };
        for (const [what, values] of Object.entries(times))
          if (values.length > 0) measurements.push({ what: `${name}: ${what}`, unit: 's', values });
        figures.push(ratio(`${name}: rolling change / script`, deploy, script, { atMost }));
      }
    } finally {
      await sweep();
      cluster.remove();
    }
  }
  const programs = [...synthPrograms(), await terraformProgram(), ...releases];
  return { title: 'Rolling changes', method: METHOD, programs, measurements, figures, remarks: [] };
}

async function compare(
  cluster: Cluster,
  workload: IWorkload,
  share: number,
  rounds: number,
  startsWithScript: boolean,
): Promise<Record<'first' | 'deploy' | 'script', readonly number[]>> {
  const change = workload.operations.find(({ name }) => name === ROLLING_CHANGE);
  const { restartByScript } = workload;
  if (change === undefined || restartByScript === undefined)
    throw new BenchError('there is nothing to compare');
  await workload.fill(share);
  await must('sync', []);
  const traffic = await Traffic.start(workload.createTrafficClient());
  const time = async ({ run }: Pick<Operation, 'run'>): Promise<readonly number[]> => {
    await cluster.awaitHealthy();
    // Each run begins with evenly spread connections.
    await workload.startLoad?.(share);
    return timeRounds(1, () => run(traffic));
  };
  const times = { first: [] as number[], deploy: [] as number[], script: [] as number[] };
  try {
    await setTimeout(CLIENT_WARM_UP_MILLISECONDS);
    if (startsWithScript) times.first.push(...(await time({ run: restartByScript })));
    while (times.deploy.length < rounds) {
      times.deploy.push(...(await time(change)));
      times.script.push(...(await time({ run: restartByScript })));
    }
  } finally {
    workload.stopLoad?.();
    await assertNoLoss(traffic);
  }
  return times;
}

async function assertNoLoss(traffic: Traffic): Promise<void> {
  const { lost } = await traffic.stop();
  if (lost.length > 0) throw new BenchError(`${lost.length} confirmed messages were lost`);
}

function formatSeconds(values: readonly number[]): string {
  return `${values.map((value) => value.toFixed(1)).join(' and ')} s`;
}
