import { App, HttpBackend, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { engineImages } from '../../../scripts/engine-images';
import { Place } from './stack';

/** Settings of the app `routine`. */
export interface RoutineSettings extends Place {
  /** URL of the state. */
  readonly backend: string;
  readonly registry: string;
  readonly image: string;
  /** @default none */
  readonly rabbitmqImage?: string;
  /** Number of RabbitMQ hosts, and of machines. @default three machines without RabbitMQ */
  readonly brokers?: number;
  /** @default true */
  readonly deletionProtection?: boolean;
}

/** Declares Valkey, and optionally RabbitMQ, on the same protected ECS machines, with a remote state. */
export function declare(app: App, settings: RoutineSettings): void {
  const { subnet, rabbitmqImage, deletionProtection = true } = settings;
  const stack = new TerraformStack(app, 'local');
  new HttpBackend(stack, { address: settings.backend });
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  const platform = new alicloud.SharedEcsPlatform(stack, 'ecs', {
    name: 'shared',
    machines: { instanceType: 'ecs.g8i.large', count: settings.brokers ?? 3 },
    network: new alicloud.Network(stack, 'network', { cidr: subnet, zones }),
    machineImage: alicloud.MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    docker: alicloud.DockerInstallation.fromDistribution(),
    images: brokers.Images.fromRegistry({
      valkey: settings.image,
      ...(rabbitmqImage && { rabbitmq: rabbitmqImage }),
    }),
    engine: { insecureRegistries: [settings.registry] },
    deletionProtection,
  });
  const cache = new brokers.ValkeyReplication(stack, 'cache', {
    platform,
    memoryMiB: 128,
    downAfterMilliseconds: 10_000,
  });
  cache.addUser('app');
  cache.connections.allowDefaultPortFrom(brokers.Peer.ipv4(subnet));
  if (settings.brokers === undefined) return;
  const orders = new brokers.RabbitMqCluster(stack, 'orders', {
    platform,
    version: brokers.RabbitMqVersion.of(engineImages().rabbitmqVersion),
    hosts: settings.brokers,
    // A share of the machine's memory that fits on a simulated disk.
    diskFreeLimit: { relative: 0.1 },
  });
  orders.addQueue('orders');
  orders.addUser('app', { permissions: [{ write: '.*', read: '.*' }] });
  orders.connections.allowDefaultPortFrom(brokers.Peer.ipv4(subnet));
}
