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
const MEASURED_SECONDS = 75;
/** Many short runs are more reliable than a few long ones, because the machine's speed drifts. */
const MESSAGES = 50_000;
const MESSAGE_BYTES = 200;
const TOPIC = 'orders';

/** Messages per second of both clusters, with one value per round. */
type Rates = Readonly<Record<'ours' | 'byHand', number[]>>;
type Logins = Readonly<Record<keyof Rates, KafkaLogin>>;

/** Measures Kafka. @throws BenchError when it does not become healthy */
export async function measureKafka(say: (line: string) => void): Promise<Part> {
  const deployment = new Deployment('kafka-app');
  try {
    await sweep();
    const deploySeconds = (await deployment.deploy()).at(-1)?.seconds ?? Number.NaN;
    say(`  deployed in ${deploySeconds.toFixed(1)} s`);
    const access = await deployment.outputs<KafkaAccess>();
    const { ours, byHand } = await compare(
      { ours: appOf(access), byHand: await startHandWrittenKafka(TOPIC) },
      say,
    );
    return {
      title: 'Kafka',
      method: [
        'The stack `kafka` has three brokers and three controllers.',
        'Its deploy is timed from the start of `cdktf deploy` to its end, when all servers are healthy and the topic exists.',
        'A manually configured cluster runs beside it, with the same image, heaps, SCRAM authentication, authorizer and three replicas.',
        `Kafka's \`ProducerPerformance\` sends ${MESSAGES.toLocaleString('en')} messages of ${MESSAGE_BYTES} bytes per run, with \`acks=all\`.`,
        'Each round runs it against both clusters, in alternating order.',
        `Rounds are measured for ${MEASURED_SECONDS} s, after a warm-up of ${WARM_UP_SECONDS} s.`,
      ],
      programs: ['Kafka 4.4.0'],
      measurements: [
        { what: 'cdktf deploy', unit: 's', values: [deploySeconds] },
        { what: 'our cluster', unit: 'messages/s', values: ours },
        { what: 'the cluster by hand', unit: 'messages/s', values: byHand },
      ],
      figures: [
        { what: 'Kafka: deploy to serving, seconds', value: deploySeconds },
        ratio('Kafka: throughput of our cluster / by hand', ours, byHand, { atLeast: 0.97 }),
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
async function compare(logins: Logins, say: (line: string) => void): Promise<Rates> {
  const client = new ClientProcess(logins.ours, { java: '-XX:+UseSerialGC' });
  const roundsFor = async (seconds: number, name: string): Promise<Rates> => {
    const rates: Rates = { ours: [], byHand: [] };
    const end = performance.now() + 1000 * seconds;
    for (let round = 0; performance.now() < end; round++) {
      for (const side of round % 2 === 0 ? (['ours', 'byHand'] as const) : (['byHand', 'ours'] as const))
        rates[side].push(await produce(client, logins[side]));
      const [ours, byHand] = [rates.ours, rates.byHand].map((each) => each.at(-1)?.toFixed(0));
      say(`  ${name} ${round + 1}: ours ${ours}, by hand ${byHand} messages/s`);
    }
    return rates;
  };
  try {
    await roundsFor(WARM_UP_SECONDS, 'warm-up');
    return await roundsFor(MEASURED_SECONDS, 'round');
  } finally {
    await client.close();
  }
}

/** Measures the messages per second of one run. */
async function produce(client: ClientProcess, login: KafkaLogin): Promise<number> {
  assertNotInterrupted();
  client.logIn(login);
  const amount = ['--num-records', MESSAGES, '--record-size', MESSAGE_BYTES, '--throughput', -1];
  const told = await client.mustDo(
    'tool',
    'ProducerPerformance',
    '--topic',
    TOPIC,
    ...amount,
    '--command-config',
    'SETTINGS',
  );
  const [, rate] =
    new RegExp(`^${MESSAGES} records sent, ([\\d.]+) records/sec`).exec(told.at(-1) ?? '') ?? [];
  if (rate === undefined)
    throw new BenchError(`ProducerPerformance did not send all messages: ${told.join('\n')}`);
  return Number(rate);
}
