import { SMALL_COMMENT, Starter } from '../core/model/product/starter';

const SEGMENTS_COMMENT = 'Retention deletes whole segments, so close each after 128 MiB or one day.';
const SETTINGS = [
  `// ${SEGMENTS_COMMENT}`,
  "const settings = { 'log.segment.bytes': 134_217_728, 'log.roll.hours': 24 };",
];
const DECLARATIONS = [
  "const user = cluster.addUser('app');",
  "const orders = cluster.addTopic('orders');",
  'orders.grantProduce(user);',
  "orders.grantConsume(user, { groups: ['*'] });",
];

/** The cluster in the files that `init kafka` writes. */
export const KAFKA_STARTER: Starter = {
  lines: [
    ...SETTINGS,
    "const cluster = new brokers.KafkaCluster(stack, 'kafka', { platform, settings });",
    ...DECLARATIONS,
  ],
  yaml: [
    'topics:',
    '  orders: { partitions: 3 }',
    'users:',
    "  app: { produce: [orders], consume: [orders], groups: ['*'] }",
    'settings:',
    `  # ${SEGMENTS_COMMENT}`,
    '  log.segment.bytes: 134217728',
    '  log.roll.hours: 24',
    '  # log.retention.hours: 72',
  ],
  hostMemoryMiB: [1536, 1536, 1536],
  onDocker: {
    lines: [
      ...SETTINGS,
      SMALL_COMMENT,
      'const memoryMiB = { broker: 320, controller: 256 };',
      "const cluster = new brokers.KafkaCluster(stack, 'kafka', { platform, settings, memoryMiB });",
      ...DECLARATIONS,
    ],
    hostMemoryMiB: [576, 576, 576],
  },
};
