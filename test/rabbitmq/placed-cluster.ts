import { TerraformStack, Testing } from 'cdktf';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqClusterProps } from '../../lib/rabbitmq/cluster-props';
import { Secret } from '../../lib/core/secret';
import { FakePlatform } from '../proxy/fake-platform';

export const OWN_CONF = '/etc/rabbitmq/conf.d/zz-10-cdktf-brokers.conf';
/** An arbitrary secret. None of these tests reads its value. */
export const SECRET = Secret.fromFile(__filename);

/** Creates the cluster `mq` with hosts at 10.0.0.21 to 10.0.0.23, on a platform that only records it. */
export function placeCluster(options: Partial<RabbitMqClusterProps> = {}): {
  readonly cluster: RabbitMqCluster;
  readonly platform: FakePlatform;
  /** Ports for clients and operators, by name. */
  readonly ports: Readonly<Record<string, number>>;
} {
  const platform = new FakePlatform();
  const cluster = new RabbitMqCluster(new TerraformStack(Testing.app(), 'stack'), 'mq', {
    platform,
    ...options,
  });
  const open = cluster.ports.filter(({ audience }) => audience !== 'group');
  return { cluster, platform, ports: Object.fromEntries(open.map(({ name, from }) => [name, from])) };
}

/** Returns a function that places a cluster with `options`, which JavaScript may pass in any shape. */
export function placing(options: object): () => unknown {
  return () => placeCluster(options);
}
