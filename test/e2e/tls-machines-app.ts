import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Images, Peer, RabbitMqCluster, Secret } from '../../lib';
import * as alicloud from '../../lib/alicloud';

/** Settings that a test varies. */
export interface TlsMachinesSettings {
  readonly cidr: string;
  /** Address of the load balancer, which the certificate names. */
  readonly address: string;
  readonly registry: string;
  readonly image: string;
  /** Version of the KMS secret with the certificate and key. */
  readonly versionId: string;
}

const { cidr, address, registry, image, versionId } = JSON.parse(
  readFileSync('settings.json', 'utf8'),
) as TlsMachinesSettings;
const app = new App();
const stack = new TerraformStack(app, 'tls');
new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
const network = new alicloud.Network(stack, 'network', { cidr, zones: ['cn-hangzhou-h'] });
const platform = new alicloud.EcsPlatform(stack, 'ecs', {
  network,
  images: Images.fromRegistry({ rabbitmq: image }),
  machineImage: alicloud.MachineImage.of('ubuntu_24_04_x64_20G_alibase_20260828.vhd', 'ubuntu-24.04'),
  machines: { rabbitmq: { instanceType: 'ecs.g8i.large', zoneSpread: 1 } },
  docker: alicloud.DockerInstallation.inImage(),
  engine: { insecureRegistries: [registry] },
  ramRole: 'brokers-node',
  deletionProtection: false,
});
const fromKms = (field: string): Secret => Secret.fromKms('mq-pair', { field, versionId });
const cluster = new RabbitMqCluster(stack, 'mq', {
  platform,
  hosts: 1,
  memoryMiB: 1024,
  openFiles: 16_384,
  readyTimeoutSeconds: 600,
  tls: { certificate: fromKms('certificate'), key: fromKms('key'), serverName: address, plain: false },
});
const balancer = new alicloud.LoadBalancer(stack, 'balancer', {
  network,
  address,
  servers: platform,
  listeners: [alicloud.LoadBalancerListener.amqp(cluster)],
  allowFrom: [Peer.ipv4(cidr)],
  deletionProtection: false,
});
const user = cluster.addUser('app');
cluster.addQueue('orders').grantConsume(user);
new TerraformOutput(stack, 'uri', { value: user.connectionUri(balancer), sensitive: true, staticId: true });
app.synth();
