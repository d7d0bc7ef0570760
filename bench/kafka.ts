/**
 * Measures Kafka's deploy time, and its throughput compared with a cluster set up by hand. Failover is
 * measured by the fault checker.
 */
import { appOf, ClientProcess, KafkaAccess, KafkaLogin } from '../test/e2e/kafka/client-process';
import { assertNotInterrupted, BenchError } from './command';
import { Deployment } from './deployment';
import { sweep } from './engine';
import { startHandWrittenKafka } from './hand-written-kafka';
import { Part, ratio } from './report';

/** Time for the JVMs' JIT compilers to warm up. */
const WARM_UP_SECONDS = 45;
const MEASURED_SECONDS = 120;
/** Many short runs are more reliable than a few long ones, because the machine's speed drifts. */
const MESSAGES = 50_000;
const MESSAGE_BYTES = 200;
const TOPIC = 'orders';

/** Slow enough that each message is a request of its own. */
const SINGLE = { messages: 40, perSecond: 20 };
const SIDES = ['ours', 'unflushed', 'byHand'] as const;

type Side = (typeof SIDES)[number];
/** Has one value of each side per round. */
type Values = Readonly<Record<Side, number[]>>;
type Logins = Readonly<Record<Side, KafkaLogin>>;

interface Rounds {
  readonly rates: Values;
  readonly milliseconds: Values;
}

/** Measures Kafka. @throws BenchError when it does not become healthy */
export async function measureKafka(say: (line: string) => void): Promise<Part> {
  const deployment = new Deployment('kafka-app');
  try {
    await sweep();
    const deploySeconds = (await deployment.deploy()).at(-1)?.seconds ?? Number.NaN;
    say(`  deployed in ${deploySeconds.toFixed(1)} s`);
    const access = await deployment.outputs<KafkaAccess>();
    const { rates, milliseconds } = await compare(
      { ours: appOf(access), unflushed: appOf(access), byHand: await startHandWrittenKafka(TOPIC) },
      say,
    );
    const { ours, unflushed, byHand } = rates;
    return {
      title: 'Kafka',
      method: [
        'The stack `kafka` has three brokers and three controllers.',
        'Its deploy is timed from the start of `cdktf deploy` to its end, when all servers are healthy and the topic exists.',
        'A manually configured cluster runs beside it, with the same image, heaps, SCRAM authentication, authorizer and three replicas.',
        `Kafka's \`ProducerPerformance\` sends ${MESSAGES.toLocaleString('en')} messages of ${MESSAGE_BYTES} bytes per run, with \`acks=all\`.`,
        `It then sends ${SINGLE.messages} messages, ${SINGLE.perSecond} per second, for the median wait.`,
        'Our cluster flushes before it acknowledges, except for a second topic. The other cluster does not.',
        'Each round runs it against both topics and the other cluster, in alternating order.',
        `Rounds are measured for ${MEASURED_SECONDS} s, after a warm-up of ${WARM_UP_SECONDS} s.`,
      ],
      programs: ['Kafka 4.4.0'],
      measurements: [
        { what: 'cdktf deploy', unit: 's', values: [deploySeconds] },
        { what: 'our cluster', unit: 'messages/s', values: ours },
        { what: 'without flushing', unit: 'messages/s', values: unflushed },
        { what: 'one send', unit: 'ms', values: milliseconds.ours },
        { what: 'one send without flushing', unit: 'ms', values: milliseconds.unflushed },
        { what: 'the cluster by hand', unit: 'messages/s', values: byHand },
      ],
      figures: [
        { what: 'Kafka: deploy to serving, seconds', value: deploySeconds },
        ratio('Kafka: throughput of our cluster without flushing / by hand', unflushed, byHand, {
          atLeast: 0.97,
        }),
        ratio('Kafka: throughput with / without flushing', ours, unflushed),
        ratio('Kafka: wait for one send with / without flushing', milliseconds.ours, milliseconds.unflushed),
      ],
      remarks: [
        'The client and twelve servers share the cores of one machine, so single rounds differ widely.',
      ],
    };
  } finally {
    await sweep();
    deployment.remove();
  }
}

/** Runs all rounds in one client process, with the JVM's optimising compiler enabled. */
async function compare(logins: Logins, say: (line: string) => void): Promise<Rounds> {
  const client = new ClientProcess(logins.ours, { java: '-XX:+UseSerialGC' });
  const roundsFor = async (seconds: number, name: string): Promise<Rounds> => {
    const rates: Values = { ours: [], unflushed: [], byHand: [] };
    const milliseconds = structuredClone(rates);
    const end = performance.now() + 1000 * seconds;
    for (let round = 0; performance.now() < end; round++) {
      for (const side of round % 2 === 0 ? SIDES : SIDES.toReversed()) {
        const topic = side === 'unflushed' ? side : TOPIC;
        client.logIn(logins[side]);
        rates[side].push((await produce(client, topic, MESSAGES, -1)).rate);
        milliseconds[side].push((await produce(client, topic, SINGLE.messages, SINGLE.perSecond)).median);
      }
      const told = SIDES.map((side) => `${side} ${rates[side].at(-1)?.toFixed(0)}`);
      say(`  ${name} ${round + 1}: ${told.join(', ')} messages/s`);
    }
    return { rates, milliseconds };
  };
  try {
    await roundsFor(WARM_UP_SECONDS, 'warm-up');
    return await roundsFor(MEASURED_SECONDS, 'round');
  } finally {
    await client.close();
  }
}

/** Measures the messages per second of one run, and their median wait in milliseconds. */
async function produce(
  client: ClientProcess,
  topic: string,
  messages: number,
  perSecond: number,
): Promise<{ readonly rate: number; readonly median: number }> {
  assertNotInterrupted();
  const amount = ['--num-records', messages, '--record-size', MESSAGE_BYTES, '--throughput', perSecond];
  const options = ['--topic', topic, ...amount, '--command-config', 'SETTINGS'];
  const told = await client.mustDo('tool', 'ProducerPerformance', ...options);
  const [, rate, median] =
    new RegExp(`^${messages} records sent, ([\\d.]+) records/sec.* (\\d+) ms 50th`).exec(told.at(-1) ?? '') ??
    [];
  if (rate === undefined)
    throw new BenchError(`ProducerPerformance did not send all messages: ${told.join('\n')}`);
  return { rate: Number(rate), median: Number(median) };
}
