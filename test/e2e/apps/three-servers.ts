import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import { engineImages } from '../../../scripts/engine-images';
import { BillingStack } from './billing-stack';
import { addOutputs } from './stack';

/** Settings that the tests of `SshPlatform` vary. A group without hosts is left out. */
export interface ThreeServersSettings {
  readonly prefix: string;
  readonly platform: Omit<brokers.SshPlatformProps, 'images'>;
  readonly images: brokers.ImageNames;
  /** @default that of the tests' image */
  readonly rabbitmqVersion?: string;
  readonly brokers?: number;
  readonly caches?: number;
  /** Whether the stack `billing` declares on RabbitMQ. @default false */
  readonly hasBilling?: boolean;
  /** An HAProxy pair that forwards to the clusters, or to its own health port if there is no cluster. */
  readonly pair?:
    | Partial<Pick<brokers.HaproxyPairProps, 'floatingAddress' | 'addresses' | 'hosts' | 'memoryMiB'>>
    | undefined;
  /** The network that may connect to the HAProxy pair. */
  readonly clients?: string | undefined;
}

/** The outputs: the password, and the HAProxy pair's endpoint for each listener. */
export type ThreeServersOutputs = Readonly<Record<'password' | 'amqp' | 'primary', string>>;

export function declare(app: App, settings: ThreeServersSettings): void {
  const stack = new TerraformStack(app, 'local');
  const images = brokers.Images.onEngine(settings.images);
  const platform = new brokers.SshPlatform(stack, 'servers', { ...settings.platform, images });
  const common = { platform, readyTimeoutSeconds: 240 };
  const password = brokers.Secret.generate(stack, 'app-password');
  const listeners: (brokers.Listener | brokers.HaproxyListener)[] = [];
  if (settings.brokers) {
    const version = brokers.RabbitMqVersion.of(settings.rabbitmqVersion ?? engineImages().rabbitmqVersion);
    const orders = new brokers.RabbitMqCluster(stack, 'orders', {
      ...common,
      version,
      hosts: settings.brokers,
    });
    orders.addQueue('orders');
    orders.addQueue('kept');
    orders.addUser('app', { password, permissions: [{ write: '.*', read: '.*' }] });
    listeners.push(...orders.listeners());
    if (settings.hasBilling === true) new BillingStack(app, 'billing', orders);
  }
  if (settings.caches) {
    const sizes = { hosts: settings.caches, memoryMiB: 128, downAfterMilliseconds: 5000 };
    const cache = new brokers.ValkeyReplication(stack, 'cache', { ...common, ...sizes });
    cache.addUser('app', { password });
    listeners.push(...cache.listeners());
  }
  addOutputs(stack, { password: password.value });
  if (settings.pair === undefined) return;
  if (listeners.length === 0) {
    const nodes = [{ name: 'own', address: '127.0.0.1' }];
    listeners.push(brokers.HaproxyListener.tcp({ nodes }, { name: 'echo', port: 7000, targetPort: 8405 }));
  }
  const pair = new brokers.HaproxyPair(stack, 'front', { ...common, ...settings.pair, listeners });
  if (settings.clients !== undefined)
    pair.connections.allowDefaultPortFrom(brokers.Peer.ipv4(settings.clients));
  addOutputs(stack, Object.fromEntries(listeners.map(({ name }) => [name, pair.endpoint(name)])));
}
