import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { engineImages } from '../../../scripts/engine-images';
import { addOutputs, Place } from './stack';

/** Settings of the app `shared-machines`. */
export interface SharedMachinesSettings extends Place {
  readonly registry: string;
  readonly images: brokers.ImageNames;
  /** Number of machines, and of RabbitMQ hosts. @default 3 */
  readonly count?: number;
  /** @default orders */
  readonly queues?: readonly string[];
  readonly name?: string;
  readonly instanceType?: string;
}

/** The outputs: `address` is the load balancer's, and `servers` is the ZooKeeper connect string. */
export type SharedMachinesOutputs = Readonly<Record<'password' | 'address' | 'servers', string>>;

const ZONES = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];

/**
 * Declares three products on the same machines. A load balancer forwards to RabbitMQ directly, and to Valkey
 * through an HAProxy pair.
 */
export function declare(app: App, settings: SharedMachinesSettings): void {
  const { subnet, count = 3, name = 'shared', instanceType = 'ecs.g8i.large' } = settings;
  const stack = new TerraformStack(app, 'local');
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const network = new alicloud.Network(stack, 'network', { cidr: subnet, zones: ZONES });
  const platform = new alicloud.SharedEcsPlatform(stack, 'ecs', {
    name,
    network,
    machineImage: alicloud.MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    machines: { count, instanceType },
    docker: alicloud.DockerInstallation.fromDistribution(),
    images: brokers.Images.fromRegistry(settings.images),
    engine: { insecureRegistries: [settings.registry] },
    deletionProtection: false,
  });
  const common = { platform, readyTimeoutSeconds: 240 };
  const clients = brokers.Peer.ipv4(subnet);
  const password = brokers.Secret.generate(stack, 'app-password');
  const version = brokers.RabbitMqVersion.of(engineImages().rabbitmqVersion);
  const orders = new brokers.RabbitMqCluster(stack, 'orders', {
    ...common,
    version,
    hosts: count,
    // A share of the machine's memory that fits on a simulated disk.
    diskFreeLimit: { relative: 0.1 },
  });
  for (const queue of settings.queues ?? ['orders']) orders.addQueue(queue);
  orders.addUser('app', { password, permissions: [{ write: '.*', read: '.*' }] });
  const locks = new brokers.ZooKeeperEnsemble(stack, 'locks', { ...common, memoryMiB: 256 });
  locks.addUser('app', { password });
  locks.connections.allowDefaultPortFrom(clients);
  // The machines share the CPU, so a primary may stall without having failed.
  const sizes = { memoryMiB: 128, downAfterMilliseconds: 10_000 };
  const cache = new brokers.ValkeyReplication(stack, 'cache', { ...common, ...sizes });
  cache.addUser('app', { password });
  const pair = new brokers.HaproxyPair(stack, 'front', { ...common, listeners: cache.listeners() });
  const proxies = { nodes: pair.nodes, connections: pair.connections };
  const { address } = new alicloud.LoadBalancer(stack, 'balancer', {
    network,
    servers: platform,
    listeners: [
      alicloud.LoadBalancerListener.amqp(orders),
      alicloud.LoadBalancerListener.tcp(proxies, { name: 'cache', port: 6379, targetPort: 7379 }),
    ],
    allowFrom: [clients],
    deletionProtection: false,
  });
  addOutputs(stack, { password: password.value, address, servers: locks.connectString });
}
