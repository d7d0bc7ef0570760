import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Images } from '../../lib/core/images';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { CommunityPlugin } from '../../lib/rabbitmq/community/community-plugin';
import { RabbitMqPlugin } from '../../lib/rabbitmq/plugins';
import { RabbitMqVersion } from '../../lib/rabbitmq/version';

/** Holds the settings that a test varies. */
export interface PluginSettings {
  readonly prefix: string;
  readonly subnet: string;
  readonly image: string;
  readonly plugins: readonly RabbitMqPlugin[];
  /** Paths of files of the plugin `tiny_exchange`. */
  readonly files: readonly string[];
  /** Types of exchanges. Each names an exchange that the queue `orders` is bound to. */
  readonly types: readonly `x-${string}`[];
}

const settings = JSON.parse(readFileSync('settings.json', 'utf8')) as PluginSettings;
const { prefix, subnet, image, plugins, files, types } = settings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const images = Images.onEngine({ rabbitmq: image });
const cluster = new RabbitMqCluster(stack, 'mq', {
  platform: new DockerPlatform(stack, 'docker', { subnet, images, networkName: `${prefix}-network` }),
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
const outputs = {
  amqp_endpoint: cluster.endpoints.join(','),
  administrator_name: cluster.administratorName,
  administrator_password: cluster.administratorPassword.value,
};
for (const [name, value] of Object.entries(outputs))
  new TerraformOutput(stack, name, { value, sensitive: true, staticId: true });
app.synth();
