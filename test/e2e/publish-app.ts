import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import {
  DockerPlatform,
  HaproxyListener,
  HaproxyPair,
  Images,
  PublishedPorts,
  RabbitMqCluster,
  RabbitMqVersion,
} from '../../lib';

/** Holds the settings that a test varies of one broker behind a pair. */
export interface PublishSettings {
  readonly prefix: string;
  readonly subnet: string;
  readonly images: { readonly rabbitmq: string; readonly proxy: string; readonly rabbitmqVersion: string };
  readonly ofFront: PublishedPorts;
  readonly ofCluster: PublishedPorts;
}

const { prefix, subnet, images, ofFront, ofCluster } = JSON.parse(
  readFileSync('settings.json', 'utf8'),
) as PublishSettings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet,
  images: Images.onEngine({ rabbitmq: images.rabbitmq, proxy: images.proxy }),
  networkName: `${prefix}-network`,
});
const cluster = new RabbitMqCluster(stack, 'mq', {
  platform,
  name: `${prefix}-mq`,
  hosts: 1,
  version: RabbitMqVersion.of(images.rabbitmqVersion),
  readyTimeoutSeconds: 600,
});
const front = new HaproxyPair(stack, 'front', {
  platform,
  name: `${prefix}-front`,
  listeners: [HaproxyListener.amqp(cluster), HaproxyListener.management(cluster)],
  readyTimeoutSeconds: 240,
});
platform.publish(front, ofFront);
platform.publish(cluster, ofCluster);
new TerraformOutput(stack, 'administrator_name', { value: cluster.administratorName, staticId: true });
new TerraformOutput(stack, 'administrator_password', {
  value: cluster.administratorPassword.value,
  sensitive: true,
  staticId: true,
});
app.synth();
