/** gRPC clients that send and receive known messages of the topic `orders`. */
import { MessageView, Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { consume, consumerOptionsOf, Login, optionsOf, send } from '../../../examples/rocketmq/clients';
import { RECEIVERS, SILENT } from '../traffic/rocketmq';

const TOPIC = 'orders';
const SENDERS = 8;
/** Longer than the invisible time, so that a message whose acknowledgement was lost arrives again. */
const QUIET_MILLISECONDS = 20_000;
const FIRST_MESSAGE_MILLISECONDS = 90_000;

/** Sends `count` messages, and returns their bodies, which begin with `batch`, in sorted order. */
export async function sendNumbered(login: Login, batch: string, count: number): Promise<string[]> {
  const producer = new Producer({ ...optionsOf(login, TOPIC), logger: SILENT, maxAttempts: 1 });
  await producer.startup();
  const bodies = Array.from({ length: count }, (_, number) => `${batch}-${number}`);
  const unsent = bodies.values();
  const sendRest = async (): Promise<void> => {
    for (const body of unsent) await send(producer, { topic: TOPIC, body: Buffer.from(body) });
  };
  await Promise.all(Array.from({ length: SENDERS }, sendRest)).finally(() => producer.shutdown());
  return bodies.sort();
}

/**
 * Consumes until no more messages arrive, and returns their distinct bodies in sorted order.
 * @param least the number of messages for which it waits as long as for the first one
 */
export async function receiveAll(login: Login, group: string, least = 1): Promise<readonly string[]> {
  const consumer = new SimpleConsumer({ ...consumerOptionsOf(login, TOPIC, group), logger: SILENT });
  await consumer.startup();
  const bodies = new Set<string>();
  let end = Date.now() + FIRST_MESSAGE_MILLISECONDS;
  const take = ({ body }: MessageView): void => {
    bodies.add(body.toString());
    end = Date.now() + (bodies.size < least ? FIRST_MESSAGE_MILLISECONDS : QUIET_MILLISECONDS);
  };
  await Promise.all(Array.from({ length: RECEIVERS }, () => consume(consumer, take, () => Date.now() < end)));
  await consumer.shutdown();
  return [...bodies].sort();
}
