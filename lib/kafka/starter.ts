import { SMALL_COMMENT, Starter } from '../core/model/product/starter';

const DECLARATIONS = [
  "const user = cluster.addUser('app');",
  "const orders = cluster.addTopic('orders');",
  'orders.grantProduce(user);',
  "orders.grantConsume(user, { groups: ['*'] });",
];

/** The cluster in the files that `init kafka` writes. */
export const KAFKA_STARTER: Starter = {
  lines: ["const cluster = new brokers.KafkaCluster(stack, 'kafka', { platform });", ...DECLARATIONS],
  yaml: [
    'topics:',
    '  orders: { partitions: 3 }',
    'users:',
    "  app: { produce: [orders], consume: [orders], groups: ['*'] }",
    '# settings: { log.retention.hours: 72 }',
  ],
  hostMemoryMiB: [1536, 1536, 1536],
  onDocker: {
    lines: [
      SMALL_COMMENT,
      'const memoryMiB = { broker: 320, controller: 256 };',
      "const cluster = new brokers.KafkaCluster(stack, 'kafka', { platform, memoryMiB });",
      ...DECLARATIONS,
    ],
    hostMemoryMiB: [576, 576, 576],
  },
};
