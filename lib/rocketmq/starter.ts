import { Starter } from '../core/model/product/starter';

/** The cluster in the files that `init rocketmq` writes. */
export const ROCKETMQ_STARTER: Starter = {
  lines: [
    "// The default remotingPort, 8080, is also Spring Boot's own port.",
    "const cluster = new brokers.RocketMqCluster(stack, 'rocketmq', { platform, remotingPort: 18080 });",
    "const user = cluster.addUser('app');",
    "const orders = cluster.addTopic('orders');",
    'orders.grantProduce(user);',
    "orders.grantConsume(user, { groups: [cluster.addConsumerGroup('orders')] });",
  ],
  yaml: [
    "# The default remotingPort, 8080, is also Spring Boot's own port.",
    'remotingPort: 18080',
    'topics:',
    '  orders: {}',
    'consumerGroups:',
    '  orders: {}',
    'users:',
    '  app: { produce: [orders], consume: [orders], groups: [orders] }',
  ],
  needsFrontEnd: true,
  hostMemoryMiB: [2304, 2304, 2304],
};
