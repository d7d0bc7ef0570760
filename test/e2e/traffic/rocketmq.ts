import { MessageView, Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { consume, consumerOptionsOf, Login, optionsOf } from '../../../examples/rocketmq/clients';
import { NodeClient } from './node-client';

/** Where a test connects, and as whom. */
export interface RocketMqAccess {
  readonly grpc_endpoint: string;
  readonly remoting_endpoint: string;
  readonly app_name: string;
  readonly app_password: string;
}

const silence = (): undefined => undefined;
/** The client tells of each try; a test tells of what came of it. */
export const SILENT = { info: silence, warn: silence, error: silence, debug: silence };
/** A consumer asks one queue at a time, and waits there for seconds when that is empty. */
const RECEIVERS = 16;

/** The login of the user for applications. */
export function loginOf({ grpc_endpoint, app_name, app_password }: RocketMqAccess): Login {
  return { endpoint: grpc_endpoint, user: app_name, password: app_password };
}

/** Connects a producer of `orders`, and ends it. Rejects when a proxy refuses it. */
export async function logIn(login: Login): Promise<void> {
  const producer = new Producer({ ...optionsOf(login, 'orders'), logger: SILENT, maxAttempts: 1 });
  await producer.startup();
  await producer.shutdown();
}

/**
 * Publishes and consumes through the proxies. The topic has a consumer group of its name.
 * @param consumeAfter the consumer begins once this is fulfilled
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
