/** Programs for each product and platform, and the changes that `status` must find in them. */
import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import { PLATFORMS } from './platforms';

type Cluster = InstanceType<(typeof PRODUCTS)[keyof typeof PRODUCTS]>;

/** How a program differs from the one with the fewest options. */
export interface Change {
  readonly props?: (stack: TerraformStack) => object;
  readonly add?: (stack: TerraformStack, platform: brokers.IPlatform, cluster: Cluster) => unknown;
}

export const PRODUCTS = {
  RabbitMQ: brokers.RabbitMqCluster,
  Kafka: brokers.KafkaCluster,
  RocketMQ: brokers.RocketMqCluster,
  Valkey: brokers.ValkeyReplication,
  ZooKeeper: brokers.ZooKeeperEnsemble,
};

/** Changes that every product takes on every platform. */
export const CHANGES: Readonly<Record<string, Change>> = {
  'a limit of open files': { props: () => ({ openFiles: 70_000 }) },
  'another password': {
    props: (stack) => ({ administrator: { password: brokers.Secret.generate(stack, 'other') } }),
  },
  'a user': { add: (_, __, cluster) => cluster.addUser('app') },
  monitoring: {
    add: (stack, platform, cluster) => {
      new brokers.Monitoring(stack, 'watch', { platform }).watch(cluster);
    },
  },
  'a second cluster': {
    add: (stack, platform) => new brokers.ValkeyReplication(stack, 'cache', { platform }),
  },
};

export function declareProgram(
  app: App,
  platformName: keyof typeof PLATFORMS,
  product: keyof typeof PRODUCTS,
  { props, add }: Change = {},
): TerraformStack {
  const stack = new TerraformStack(app, 'prod');
  const platform = PLATFORMS[platformName](stack, 'platform');
  const cluster = new PRODUCTS[product](stack, 'orders', { platform, ...props?.(stack) });
  add?.(stack, platform, cluster);
  return stack;
}
