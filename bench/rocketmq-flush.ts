/** Measures what it costs RocketMQ to flush each message before it acknowledges it. */
import { Login } from '../examples/rocketmq/clients';
import { CLIENT_IMAGE } from '../test/e2e/rocketmq/remoting-clients';
import { request } from '../test/e2e/rocketmq/servers';
import { JavaProcess } from '../test/e2e/support/java-process';
import { alternate } from './alternation';
import { assertNotInterrupted, BenchError } from './command';
import { Deployment } from './deployment';
import { sweep } from './engine';
import { PREFIX } from './names';
import { Part, ratio } from './report';

const [ROUNDS, SECONDS, MANY] = [7, 5, 64];
const CREATE_TOPIC = 17;
/** Each topic exists in one broker group. */
const GROUPS = { flushed: 'broker-a', unflushed: 'broker-b' };

/** @throws BenchError when the cluster does not become healthy */
export async function measureRocketMqFlush(): Promise<Part> {
  const deployment = new Deployment('rocketmq-flush-app');
  try {
    await sweep();
    await deployment.deploy();
    for (const [topic, group] of Object.entries(GROUPS))
      for (const host of [1, 2, 3]) await createTopic(`${PREFIX}rocketmq-${host}-${group}`, topic);
    const [many = [], manyAsync = [], one = [], oneAsync = []] = await measureRates(
      await deployment.outputs<Login>(),
    );
    return {
      title: "RocketMQ's flush",
      method: [
        `Of the two groups of a default cluster, one has \`ASYNC_FLUSH\`. A Java remoting client sends messages of 1000 bytes directly to each group in turn, ${SECONDS} s per run. All brokers share one disk.`,
      ],
      programs: ['RocketMQ 5.5.1'],
      measurements: [
        { what: `${MANY} senders, flushed`, unit: 'messages/s', values: many },
        { what: `${MANY} senders, ASYNC_FLUSH`, unit: 'messages/s', values: manyAsync },
        { what: 'one sender, flushed', unit: 'messages/s', values: one },
        { what: 'one sender, ASYNC_FLUSH', unit: 'messages/s', values: oneAsync },
      ],
      figures: [
        ratio(`RocketMQ: flushed / not, ${MANY} senders`, many, manyAsync),
        ratio('RocketMQ: flushed / not, one sender', one, oneAsync),
      ],
      remarks: [],
    };
  } finally {
    await sweep();
    deployment.remove();
  }
}

async function createTopic(broker: string, topic: string): Promise<void> {
  const queues = { readQueueNums: 8, writeQueueNums: 8, perm: 6, order: false };
  const fields = { topic, defaultTopic: 'TBW102', topicFilterType: 'SINGLE_TAG', ...queues };
  const [{ code, remark }] = await request(broker, CREATE_TOPIC, fields);
  if (code !== 0) throw new BenchError(`${broker} does not create the topic ${topic}: ${remark}`);
}

async function measureRates({ endpoint, user, password }: Login): Promise<number[][]> {
  const client = new JavaProcess(CLIENT_IMAGE, { java: '-XX:+UseSerialGC' });
  client.write(`as ${endpoint} ${user} ${password}`);
  const load = (topic: string, threads: number) => async (): Promise<number> => {
    assertNotInterrupted();
    const [line = ''] = await client.mustDo('load', endpoint, topic, threads, SECONDS);
    return Number(line.replace('stored ', '')) / SECONDS;
  };
  const subjects = [MANY, 1].flatMap((threads) => Object.keys(GROUPS).map((topic) => load(topic, threads)));
  try {
    // Lets Java compile the code of the client and the brokers.
    await alternate(2, subjects.slice(0, 2));
    return await alternate(ROUNDS, subjects);
  } finally {
    await client.close();
  }
}
