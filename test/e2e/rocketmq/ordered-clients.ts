/** The checker's gRPC clients of a FIFO topic. Each publisher has a message group of its own. */
import { setTimeout as pause } from 'node:timers/promises';
import { MessageView, Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { consume, consumerOptionsOf, Login, optionsOf } from '../../../examples/rocketmq/clients';
import { IClientMaker, IConsumer, IPublisher, Observer, PublisherGroup } from '../checker/clients';
import { formatId, parseId } from '../checker/message-id';
import { RECEIVERS, SILENT } from '../traffic/rocketmq';

/** The topic must have a consumer group of the same name. */
export function createOrderedClients(login: Login): IClientMaker {
  return {
    publisher: (run, number, group, observer) => createPublisher(login, run, number, group, observer),
    consumer: (run, number, { queue: topic }, observer): IConsumer => {
      let isStopped = false;
      const take = ({ body, deliveryAttempt = 1 }: MessageView): void => {
        const id = parseId(run, body.toString());
        if (id !== undefined) observer.delivered(number, id, deliveryAttempt > 1);
      };
      return {
        consume: async () => {
          const consumer = new SimpleConsumer({ ...consumerOptionsOf(login, topic, topic), logger: SILENT });
          await consumer.startup();
          await Promise.all(
            Array.from({ length: RECEIVERS }, () => consume(consumer, take, () => !isStopped)),
          );
          await consumer.shutdown();
        },
        stop: () => (isStopped = true),
      };
    },
  };
}

function createPublisher(
  login: Login,
  run: string,
  publisher: number,
  { routingKey: topic, messagesPerSecond = 50 }: PublisherGroup,
  observer: Observer,
): IPublisher {
  let state: 'sending' | 'finishing' | 'stopped' = 'sending';
  let isWaiting = false;
  const goesOn = (): boolean => state === 'sending' || (state === 'finishing' && isWaiting);
  return {
    publish: async () => {
      const producer = new Producer({ ...optionsOf(login, topic), logger: SILENT, maxAttempts: 1 });
      await producer.startup();
      for (let sequence = 0; goesOn();) {
        await pause(1000 / messagesPerSecond);
        const id = { publisher, sequence };
        const message = { topic, body: Buffer.from(formatId(run, id)), messageGroup: `order-${publisher}` };
        isWaiting = true;
        observer.sent(id);
        // A failed message is sent again.
        if ((await producer.send(message).catch(() => undefined)) === undefined) continue;
        observer.confirmed(id);
        [sequence, isWaiting] = [sequence + 1, false];
      }
      await producer.shutdown();
    },
    finish: () => (state = 'finishing'),
    get finished() {
      return !isWaiting;
    },
    stop: () => (state = 'stopped'),
  };
}
