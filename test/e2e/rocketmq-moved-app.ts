import { App, Fn, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { RocketMqClusterProps } from '../../lib/rocketmq/cluster-props';
import { engineImages } from '../../scripts/engine-images';

/** Settings of one host that takes over the clients and the `broker.conf` of another installation. */
export interface MovedRocketMqSettings extends Pick<
  RocketMqClusterProps,
  'authentication' | 'topics' | 'extraLines' | 'brokerProperties' | 'proxyProperties'
> {
  readonly prefix: string;
  readonly subnet: string;
  readonly image: string;
  /** Paths of the proxy's certificate and key. Terraform reads both as secrets. */
  readonly pair: { readonly certificate: string; readonly key: string };
  /** Address and port of the engine's machine for remoting clients. @default nothing is published */
  readonly published?: string;
}

const { prefix, subnet, image, pair, published, ...settings } = JSON.parse(
  readFileSync('settings.json', 'utf8'),
) as MovedRocketMqSettings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const images = Images.onEngine({ rocketmq: image, proxy: engineImages().proxy });
const platform = new DockerPlatform(stack, 'docker', { subnet, images, networkName: `${prefix}-network` });
const cluster = new RocketMqCluster(stack, 'mq', {
  platform,
  name: `${prefix}-mq`,
  hosts: 1,
  replication: 'async',
  readyTimeoutSeconds: 900,
  tls: {
    certificate: Secret.of(Fn.file(pair.certificate)),
    key: Secret.of(Fn.file(pair.key)),
    serverName: 'mq.example.com',
  },
  ...settings,
});
if (published !== undefined) platform.publish(cluster, { remoting: published });
const password = Secret.generate(stack, 'shop');
cluster.addUser('shop', { password });
cluster.addAcl('shop', { topics: ['shop-*'], actions: ['Pub'] });
new TerraformOutput(stack, 'password', { value: password.value, sensitive: true, staticId: true });
app.synth();
