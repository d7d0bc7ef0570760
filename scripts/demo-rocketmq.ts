// A client for the RocketMQ demo: sends messages through the virtual IP and receives them again. The stack's
// outputs are read from standard input, since a password in an argument or in the environment could be read
// by others.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { consume, consumerOptionsOf, Login, optionsOf, send } from '../examples/rocketmq/clients';
import { eventually } from './command';

const MESSAGES = 1000;
/** The maximum number of unconfirmed messages in flight. */
const WINDOW = 50;
/** Each receive call polls one queue and blocks while it is empty, so several calls run in parallel. */
const RECEIVERS = 16;
const RECEIVE_SECONDS = 60;
const CONNECT_SECONDS = 30;
/** The stack declares this topic, and a consumer group with the same name. */
const TOPIC = 'orders';

interface Outputs {
  readonly published: { readonly grpc: string };
  readonly app_name: string;
  readonly app_password: string;
}

const silence = (): undefined => undefined;
/** The client logs every attempt. This script reports the outcome of each message itself. */
const logger = { debug: silence, info: silence, warn: silence, error: silence };

async function main(): Promise<void> {
  const { published, app_name: user, app_password: password } = read();
  const endpoint = published.grpc;
  const login = { endpoint, user, password };
  // An engine in a virtual machine forwards a new port after some seconds.
  await eventually(`${endpoint} accepts connections`, CONNECT_SECONDS, () => accepts(endpoint));
  // Marks this run's messages. Messages from an earlier demo are also received, but not counted.
  const run = randomUUID();
  const publishing = performance.now();
  await publish(login, run);
  console.log(
    `published: ${MESSAGES} messages to the topic ${TOPIC} at ${endpoint}, each confirmed, in ${seconds(publishing)}`,
  );
  const consuming = performance.now();
  const received = await receive(login, run);
  const distinct = new Set(received).size;
  console.log(
    `consumed: ${distinct} messages, ${MESSAGES - distinct} lost, ${received.length - distinct} duplicates, in ${seconds(consuming)}`,
  );
  if (distinct !== MESSAGES) throw new Error('confirmed messages are missing');
}

async function accepts(endpoint: string): Promise<true> {
  const [host = '', port] = endpoint.split(':');
  const socket = connect({ host, port: Number(port) });
  await once(socket, 'connect');
  socket.destroy();
  return true;
}

async function publish(login: Login, run: string): Promise<void> {
  const producer = new Producer({ ...optionsOf(login, TOPIC), logger });
  await producer.startup();
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let id = next++; id < MESSAGES; id = next++)
      await send(producer, { topic: TOPIC, body: Buffer.from(`${run} ${id}`) });
  };
  await Promise.all(Array.from({ length: WINDOW }, worker));
  await producer.shutdown();
}

/** Returns the received messages of `run`, including duplicates. */
async function receive(login: Login, run: string): Promise<readonly string[]> {
  const consumer = new SimpleConsumer({ ...consumerOptionsOf(login, TOPIC, TOPIC), logger });
  await consumer.startup();
  const received: string[] = [];
  let ended = false;
  const take = ({ body }: { readonly body: Buffer }): void => {
    const text = body.toString();
    if (text.startsWith(run)) received.push(text);
  };
  const receivers = Array.from({ length: RECEIVERS }, () => consume(consumer, take, () => !ended));
  await eventually('all messages are received', RECEIVE_SECONDS, () =>
    Promise.resolve(new Set(received).size === MESSAGES ? true : undefined),
  ).catch(() => undefined);
  ended = true;
  await Promise.all(receivers);
  await consumer.shutdown();
  return received;
}

function read(): Outputs {
  return JSON.parse(readFileSync(0, 'utf8')) as Outputs;
}

function seconds(since: number): string {
  return `${((performance.now() - since) / 1000).toFixed(1)} s`;
}

main().catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
