import { KAFKA_SETTINGS } from './kafka-settings';

/** Lists the values of the setting `frontEnd`. */
export const FRONT_ENDS = ['slb', 'nlb', 'haproxy-keepalived', 'none'] as const;

/** Lists the products that are an `architecture` by themselves. RabbitMQ has several. */
export const PRODUCT_NAMES = ['rocketmq', 'kafka', 'zookeeper', 'valkey'] as const;

export type ProductName = (typeof PRODUCT_NAMES)[number];

/** Tells which settings of an environment suit a product. */
export interface Product {
  readonly title: string;
  /** Settings that only some products read. They would do nothing for another. */
  readonly settings: readonly string[];
  /** Limits the front ends, and says why the others do not work. @default all of them work */
  readonly frontEnds?: { readonly only: readonly (typeof FRONT_ENDS)[number][]; readonly reason: string };
}

const ONE_ADDRESS = {
  only: ['slb', 'nlb', 'haproxy-keepalived'],
  reason: 'only Kafka, ZooKeeper and Valkey run without one',
} as const;

export const PRODUCTS: Readonly<Record<ProductName | 'rabbitmq', Product>> = {
  rabbitmq: {
    title: 'RabbitMQ',
    settings: ['version', 'queues', 'quorumQueues', 'heartbeatSeconds'],
    frontEnds: ONE_ADDRESS,
  },
  rocketmq: {
    title: 'RocketMQ',
    settings: ['topics', 'groups', 'replication', 'retentionHours', 'remotingPort'],
    frontEnds: ONE_ADDRESS,
  },
  kafka: {
    title: 'Kafka',
    settings: ['topics', 'version', 'metadataVersion', 'rebalance', ...Object.keys(KAFKA_SETTINGS)],
  },
  zookeeper: {
    title: 'ZooKeeper',
    settings: ['version'],
    frontEnds: {
      only: ['none'],
      reason: 'clients of ZooKeeper choose a server from the output connect_string',
    },
  },
  valkey: {
    title: 'Valkey',
    settings: ['version', 'downAfterMilliseconds'],
    frontEnds: {
      only: ['haproxy-keepalived', 'none'],
      reason: "a load balancer cannot tell Valkey's primary from a replica",
    },
  },
};
