// Prints the messages of the given topic until SIGTERM or SIGINT. The consumer group has the topic's name.
import { SimpleConsumer } from 'rocketmq-client-nodejs';
import { consume, consumerOptionsOf, loginOfEnvironment } from './clients';

/** A consumer asks one queue at a time, and waits there while that is empty. */
const RECEIVERS = 8;

async function main(topic = 'orders'): Promise<void> {
  const consumer = new SimpleConsumer(consumerOptionsOf(loginOfEnvironment(), topic, topic));
  await consumer.startup();
  let stopped = false;
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => (stopped = true));
  const print = ({ body }: { readonly body: Buffer }): void => {
    console.log(body.toString());
  };
  await Promise.all(Array.from({ length: RECEIVERS }, () => consume(consumer, print, () => !stopped)));
  await consumer.shutdown();
}

void main(process.argv[2]);
