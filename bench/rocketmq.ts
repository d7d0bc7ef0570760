/**
 * Measures RocketMQ's throughput through its proxies, and with clients that connect directly to the brokers.
 */
import { CLIENT_IMAGE } from '../test/e2e/rocketmq/remoting-clients';
import { JavaProcess } from '../test/e2e/support/java-process';
import { assertNotInterrupted } from './command';
import { readCpuTimes } from './container-cpu';
import { Deployment } from './deployment';
import { sweep } from './engine';
import { Measurement, Part, ratio } from './report';

const ROUNDS = 5;
const THREADS = 64;
const SECONDS = 10;
/** A rate is level when it exceeds that of three rounds earlier by less than this factor. */
const LEVEL = { growth: 1.05, span: 3, maxRounds: 20 };
const MIN_RATIO = 0.8;
const TOPIC = 'orders';
const SERVERS = { brokers: /-broker-[a-z]$/, proxies: /-\d-proxy$/, front: /-proxy-\d$/ };

/** Outputs of the stack that clients need. */
interface Outputs {
  readonly remoting_endpoint: string;
  readonly name_servers: string;
  readonly app_name: string;
  readonly app_password: string;
}

/** The confirmed messages per second, and the microseconds of CPU time for each. */
type Run = Readonly<Record<'rate' | keyof typeof SERVERS, number>>;
type Round = Readonly<Record<'through' | 'direct', Run>>;

/** Measures RocketMQ. @throws BenchError when it does not become healthy */
export async function measureRocketMq(say: (line: string) => void): Promise<Part> {
  const deployment = new Deployment('rocketmq-app');
  try {
    await sweep();
    const lines = await deployment.deploy();
    const { warmUp, rounds } = await measureRounds(await deployment.outputs<Outputs>(), say);
    const pick = (route: keyof Round, key: keyof Run): number[] => rounds.map((round) => round[route][key]);
    const cpu = (what: string, values: number[]): Measurement => ({
      what: `CPU time per message in ${what}`,
      unit: 'µs',
      values,
      detail: true,
    });
    const [through, direct] = [pick('through', 'rate'), pick('direct', 'rate')];
    return {
      title: 'RocketMQ',
      method: [
        `The stack \`rocketmq\` has two groups of three brokers, which confirm a message when all have it. One Java remoting client with ${THREADS} threads sends messages of 1000 bytes, ${SECONDS} s per run. Each round measures both routes, in alternating order.`,
        `Rounds count once neither rate has grown by 5% in ${LEVEL.span} rounds.`,
        'The deploy is timed from the start of `cdktf deploy` to its end, when all replicas are in sync and each group has delivered a message.',
      ],
      programs: ['RocketMQ 5.5.1'],
      measurements: [
        { what: 'cdktf deploy', unit: 's', values: [lines.at(-1)?.seconds ?? Number.NaN] },
        { what: 'through the proxies', unit: 'messages/s', values: through },
        cpu('the brokers', pick('through', 'brokers')),
        cpu("RocketMQ's proxies", pick('through', 'proxies')),
        cpu('HAProxy', pick('through', 'front')),
        { what: 'direct to the brokers', unit: 'messages/s', values: direct },
        cpu('the brokers', pick('direct', 'brokers')),
      ],
      figures: [ratio('RocketMQ: through the proxies / direct', through, direct, { atLeast: MIN_RATIO })],
      remarks: [
        'Client, proxies and brokers share the cores of one machine, so a proxy takes CPU time from the brokers.',
        isLevel(warmUp)
          ? `The rates were level after ${warmUp.length} rounds.`
          : `The rates were still growing after ${warmUp.length} rounds.`,
      ],
    };
  } finally {
    await sweep();
    deployment.remove();
  }
}

/** One client process sends in all rounds, so that its own code is compiled too. */
async function measureRounds(
  outputs: Outputs,
  say: (line: string) => void,
): Promise<Record<'warmUp' | 'rounds', readonly Round[]>> {
  const client = new JavaProcess(CLIENT_IMAGE, { java: '-XX:+UseSerialGC' });
  client.write(`as ${outputs.remoting_endpoint} ${outputs.app_name} ${outputs.app_password}`);
  const all: Round[] = [];
  const addRound = async (): Promise<void> => {
    const first = all.length % 2 === 1 ? await load(client, outputs.name_servers) : undefined;
    const through = await load(client, outputs.remoting_endpoint);
    const direct = first ?? (await load(client, outputs.name_servers));
    all.push({ through, direct });
    say(`  round ${all.length}: ${through.rate.toFixed(0)} messages/s, ${direct.rate.toFixed(0)} direct`);
  };
  try {
    while (!isLevel(all) && all.length < LEVEL.maxRounds) await addRound();
    const warmUp = [...all];
    while (all.length < warmUp.length + ROUNDS) await addRound();
    return { warmUp, rounds: all.slice(warmUp.length) };
  } finally {
    await client.close();
  }
}

function isLevel(rounds: readonly Round[]): boolean {
  const [earlier, last] = [rounds.at(-1 - LEVEL.span), rounds.at(-1)];
  if (earlier === undefined || last === undefined) return false;
  return (['through', 'direct'] as const).every((key) => last[key].rate < LEVEL.growth * earlier[key].rate);
}

async function load(client: JavaProcess, endpoints: string): Promise<Run> {
  assertNotInterrupted();
  const before = await readCpuTimes(SERVERS);
  const [line = ''] = await client.mustDo('load', endpoints, TOPIC, THREADS, SECONDS);
  const after = await readCpuTimes(SERVERS);
  const stored = Number(line.replace('stored ', ''));
  const cost = (kind: keyof typeof SERVERS): number => (1000 * (after[kind] - before[kind])) / stored;
  return { rate: stored / SECONDS, brokers: cost('brokers'), proxies: cost('proxies'), front: cost('front') };
}
