import { App, TerraformStack } from 'cdktf';
import {
  DockerPlatform,
  ImageNames,
  Images,
  KafkaCluster,
  RabbitMqCluster,
  RabbitMqVersion,
  RemovalPolicy,
  Secret,
} from '../../../lib';
import { ServerGroup } from '../../../lib/extend';
import { FEW_PARTITIONS } from '../kafka/frugal-servers';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that the removal tests vary. */
export interface RemovalSettings extends Place {
  readonly product: keyof typeof PRODUCTS;
  readonly images: ImageNames;
  /**
   * Whether to declare the user `leaver`, the objects `kept` and `doomed`, and the objects related to them.
   */
  readonly whole: boolean;
  /** @default 'delete' */
  readonly doomed?: RemovalPolicy;
  /** @default 1 */
  readonly hosts?: number;
  /** RabbitMQ release series. */
  readonly series?: string;
  /** Maximum length of the RabbitMQ queue `orders`. @default 5 */
  readonly maxLength?: number;
  /** Settings of the Kafka brokers. @default none */
  readonly settings?: Readonly<Record<string, string | number>>;
}

interface Given extends RemovalSettings {
  readonly common: {
    readonly platform: DockerPlatform;
    readonly name: string;
    readonly readyTimeoutSeconds: number;
  };
  readonly password: Secret;
}

type Declare = (stack: TerraformStack, given: Given) => ServerGroup;

const rabbitmq: Declare = (stack, given) => {
  const {
    common,
    password,
    whole,
    hosts = 1,
    series = '4.3',
    maxLength = 5,
    doomed: removalPolicy = 'delete',
  } = given;
  const cluster = new RabbitMqCluster(stack, 'it', { ...common, hosts, version: RabbitMqVersion.of(series) });
  cluster.addQueue('orders', { maxLength });
  cluster.addExchange('events', { type: 'headers', internal: true });
  cluster.addBinding({ source: 'amq.topic', destination: 'orders', routingKey: whole ? 'old' : 'new' });
  cluster.addUser('app', { password, permissions: [{ write: '.*', read: whole ? '.*' : '^kept$' }] });
  if (!whole) return cluster;
  cluster.addUser('leaver', { password, tags: ['administrator'], permissions: [{ read: '.*' }] });
  cluster.addQueue('kept');
  cluster.addQueue('log', { type: 'stream', maxAgeSeconds: 600 });
  cluster.addQueue('doomed', { type: 'classic', removalPolicy });
  cluster.addExchange('doomed', { removalPolicy });
  cluster.addVhost('doomed', { removalPolicy });
  cluster.addBinding({ source: 'events', destination: 'orders', arguments: { 'x-match': 'all', size: 1 } });
  cluster.addPolicy('bounded', { pattern: '^kept$', definition: { 'max-length': 1000 } });
  cluster.addGlobalParameter('colour', { of: ['sky'] });
  cluster.addShovel('mover', { source: { queue: 'doomed' }, destination: { queue: 'log' } });
  return cluster;
};

const kafka: Declare = (stack, { common, password, whole, settings, doomed: removalPolicy = 'delete' }) => {
  const cluster = new KafkaCluster(stack, 'it', {
    ...common,
    hosts: 1,
    memoryMiB: { broker: 512, controller: 256 },
    settings: { ...FEW_PARTITIONS, ...settings },
    ...(whole ? { defaultQuota: { requestPercentage: 200 } } : {}),
  });
  cluster.addTopic('orders').grantProduce(cluster.addUser('app', { password }));
  if (!whole) return cluster;
  cluster.addUser('leaver', { password, quota: { producerBytesPerSecond: 100_000 } });
  cluster.addTopic('kept');
  cluster.addTopic('doomed', { removalPolicy });
  return cluster;
};

const PRODUCTS = { rabbitmq, kafka };

export function declare(app: App, settings: RemovalSettings): void {
  const { stack, platform } = dockerStack(app, settings, Images.onEngine(settings.images));
  const password = Secret.generate(stack, 'user-password');
  const common = { platform, name: `${settings.prefix}-it`, readyTimeoutSeconds: 600 };
  const group = PRODUCTS[settings.product](stack, { ...settings, common, password });
  addOutputs(stack, {
    endpoints: group.endpoints,
    password: password.value,
    administratorPassword: group.administratorPassword.value,
  });
}
