import { Starter } from '../core/model/starter';

/** The cluster in the program that `init kafka` writes. */
export const KAFKA_STARTER: Starter = {
  lines: [
    "const cluster = new brokers.KafkaCluster(stack, 'kafka', { platform });",
    "const user = cluster.addUser('app');",
    "const orders = cluster.addTopic('orders');",
    'orders.grantProduce(user);',
    "orders.grantConsume(user, { groups: ['*'] });",
  ],
  hostMemoryMiB: [1536, 1536, 1536],
};
