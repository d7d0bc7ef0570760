import { setTimeout as pause } from 'node:timers/promises';
import { MessageView, Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { TransactionResolution } from 'rocketmq-client-nodejs/proto/apache/rocketmq/v2/definition_pb';
import { consume, consumerOptionsOf, Login, optionsOf } from '../../../examples/rocketmq/clients';
import { DEAD_LETTER_READERS, WAITING } from '../apps/rocketmq-waiting';
import { NodeClient } from './node-client';

/** The endpoints and credentials with which a test connects. */
export interface RocketMqAccess {
  readonly grpc_endpoint: string;
  readonly remoting_endpoint: string;
  readonly app_name: string;
  readonly app_password: string;
}

const silence = (): undefined => undefined;
/** The client logs every attempt. A test reports only the outcome. */
export const SILENT = { info: silence, warn: silence, error: silence, debug: silence };
/** Many parallel receivers, because each polls one queue at a time and waits for seconds if it is empty. */
export const RECEIVERS = 16;
/** The ways in which a message can wait inside a broker. Messages cycle through them by sequence number. */
const KINDS = ['delayed', 'unacknowledged', 'retried', 'committed', 'left open', 'dead letter'] as const;
/** The shortest invisible time that a proxy accepts. */
const WAIT_MILLISECONDS = 10_000;

/** The credentials of the application's user. */
export function loginOf({ grpc_endpoint, app_name, app_password }: RocketMqAccess): Login {
  return { endpoint: grpc_endpoint, user: app_name, password: app_password };
}

/** Starts a producer for `orders` and shuts it down again. Rejects if a proxy rejects the login. */
export async function logIn(login: Login): Promise<void> {
  const producer = new Producer({ ...optionsOf(login, 'orders'), logger: SILENT, maxAttempts: 1 });
  await producer.startup();
  await producer.shutdown();
}

/**
 * Publishes and consumes through the proxies. The topic must have a consumer group of the same name.
 * @param consumeAfter the consumer starts once this is fulfilled
 */
export function rocketMqClient(
  login: Login,
  topic: string,
  consumeAfter: Promise<unknown> = Promise.resolve(),
): NodeClient {
  return new NodeClient(async (take) => {
    const producer = new Producer({ ...optionsOf(login, topic), logger: SILENT, maxAttempts: 1 });
    const consumer = new SimpleConsumer({ ...consumerOptionsOf(login, topic, topic), logger: SILENT });
    await producer.startup();
    await consumer.startup();
    let open = true;
    const work = ({ body }: MessageView): void => {
      take(body.toString());
    };
    let receivers: Promise<void>[] = [];
    void consumeAfter.then(() => {
      receivers = Array.from({ length: RECEIVERS }, () => consume(consumer, work, () => open));
    });
    return {
      send: (id) => producer.send({ topic, body: Buffer.from(id) }),
      close: async () => {
        open = false;
        await Promise.all(receivers);
        await Promise.all([producer.shutdown(), consumer.shutdown()]);
      },
    };
  });
}

/** Returns how the message `id` of `waitingClient` waits. */
export function kindOf(id: string): (typeof KINDS)[number] | undefined {
  return KINDS[Number(id.split('.').at(-1)) % KINDS.length];
}

/**
 * Sends messages that wait inside a broker, to the topic of `declareWaiting`. A message counts as delivered
 * only after its wait: at a second delivery, or in the dead-letter topic.
 */
export function waitingClient(login: Login): NodeClient {
  return new NodeClient(async (take) => {
    const producer = new Producer({
      ...optionsOf(login, WAITING),
      logger: SILENT,
      maxAttempts: 1,
      checker: { check: () => Promise.resolve(TransactionResolution.COMMIT) },
    });
    const consumerOf = (topic: string, group: string): SimpleConsumer =>
      new SimpleConsumer({ ...consumerOptionsOf(login, topic, group), logger: SILENT });
    const [consumer, reader] = [
      consumerOf(WAITING, WAITING),
      consumerOf(`%DLQ%${WAITING}`, DEAD_LETTER_READERS),
    ];
    const clients = [producer, consumer, reader];
    for (const client of clients) await client.startup();
    let open = true;
    const work = async (message: MessageView): Promise<void> => {
      const id = message.body.toString();
      const kind = kindOf(id);
      const isFirst = message.deliveryAttempt === 1;
      if (kind === 'dead letter' || (kind === 'unacknowledged' && isFirst)) return;
      // This is how a push consumer reports a failed attempt.
      if (kind === 'retried' && isFirst) return consumer.changeInvisibleDuration(message, WAIT_MILLISECONDS);
      take(id);
      return consumer.ack(message);
    };
    const receive = async (): Promise<void> => {
      while (open) {
        await consumer
          .receive(32, WAIT_MILLISECONDS)
          .then((messages) => Promise.all(messages.map(work)))
          .catch(() => pause(100));
      }
    };
    const readDeadLetter = ({ body }: MessageView): void => {
      take(body.toString());
    };
    const receivers = [receive(), receive(), consume(reader, readDeadLetter, () => open)];
    return {
      send: (id) => sendWaiting(producer, id),
      close: async () => {
        open = false;
        await Promise.all(receivers);
        await Promise.all(clients.map((client) => client.shutdown()));
      },
    };
  });
}

async function sendWaiting(producer: Producer, id: string): Promise<void> {
  const kind = kindOf(id);
  const delay = kind === 'delayed' ? { deliveryTimestamp: new Date(Date.now() + WAIT_MILLISECONDS) } : {};
  const transaction = kind === 'committed' || kind === 'left open' ? producer.beginTransaction() : undefined;
  await producer.send({ topic: WAITING, body: Buffer.from(id), ...delay }, transaction);
  if (kind === 'committed') await transaction?.commit();
}
