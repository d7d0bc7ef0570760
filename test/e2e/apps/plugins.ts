import { App } from 'cdktf';
import { CommunityPlugin, Images, RabbitMqCluster, RabbitMqPlugin, RabbitMqVersion } from '../../../lib';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies. */
export interface PluginSettings extends Place {
  readonly image: string;
  readonly plugins: readonly RabbitMqPlugin[];
  /** Paths of the archives of the plugin `tiny_exchange`. */
  readonly files: readonly string[];
  /**
   * Exchange types. For each, an exchange of the same name is declared and the queue `orders` is bound to it.
   */
  readonly types: readonly `x-${string}`[];
}

export function declare(app: App, settings: PluginSettings): void {
  const { prefix, subnet, image, plugins, files, types } = settings;
  const { stack, platform } = dockerStack(app, { prefix, subnet }, Images.onEngine({ rabbitmq: image }));
  const cluster = new RabbitMqCluster(stack, 'mq', {
    platform,
    name: `${prefix}-mq`,
    version: RabbitMqVersion.V4_3,
    defaultPlugins: [],
    plugins: [
      ...plugins,
      ...files.map((path) => CommunityPlugin.fromFile(path, { exchangeTypes: ['x-tiny'] })),
    ],
    readyTimeoutSeconds: 600,
  });
  cluster.addQueue('orders');
  for (const type of types) {
    cluster.addExchange(type, { type });
    cluster.addBinding({ source: type, destination: 'orders', routingKey: '1' });
  }
  addOutputs(stack, {
    amqp_endpoint: cluster.endpoints.join(','),
    administrator_name: cluster.administratorName,
    administrator_password: cluster.administratorPassword.value,
  });
}
