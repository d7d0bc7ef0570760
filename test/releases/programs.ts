/** A program that deploys what these released commits did, in today's spelling. */
export interface Program {
  readonly commits: readonly string[];
  readonly about: string;
  readonly text: string;
}

/** Everything on one engine, as the README of each commit composes it, but for names of one's own. */
function onDocker(images: string, series: string): string {
  return `
import { App, TerraformStack } from 'cdktf';
import * as brokers from 'cdktf-brokers';

const app = new App();
const stack = new TerraformStack(app, 'messaging');
const images = brokers.Images.fromRegistry(${images});
const platform = new brokers.DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24', images });
const version = brokers.RabbitMqVersion.${series};
const cluster = new brokers.RabbitMqCluster(stack, 'orders', { platform, hosts: 3, version });
cluster.addQueue('incoming');
cluster.addBinding({ source: 'amq.topic', destination: 'incoming', routingKey: 'order.*' });
new brokers.HaproxyPair(stack, 'front', { platform, listeners: [brokers.HaproxyListener.amqp(cluster)] });
app.synth();
`;
}

/** The same on machines, with a load balancer beside the pair and a pair of brokers. */
function onMachines(series: string): string {
  return `
import { AlicloudProvider } from '@cdktf/provider-alicloud/lib/provider';
import { App, TerraformStack } from 'cdktf';
import * as brokers from 'cdktf-brokers';
import * as alicloud from 'cdktf-brokers/alicloud';

const app = new App();
const stack = new TerraformStack(app, 'messaging');
new AlicloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
const network = new alicloud.Network(stack, 'network', {
  cidr: '10.0.0.0/16',
  zones: ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'],
});
const platform = new alicloud.EcsPlatform(stack, 'ecs', {
  network,
  images: brokers.Images.fromRegistry({
    rabbitmq: 'registry.example.com/rabbitmq:4',
    proxy: 'registry.example.com/proxy:3',
  }),
  machineImage: alicloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
  machines: {
    rabbitmq: { instanceType: 'ecs.g8i.large' },
    proxy: { instanceType: 'ecs.c8i.large', zoneSpread: 1 },
  },
  ramRole: 'brokers',
});
const version = brokers.RabbitMqVersion.${series};
const cluster = new brokers.RabbitMqCluster(stack, 'orders', { platform, hosts: 3, version });
const warren = new brokers.Warren(stack, 'mail', { platform, version, store: 'independent' });
const pair = new brokers.HaproxyPair(stack, 'front', {
  platform,
  listeners: [brokers.HaproxyListener.amqp(warren), brokers.HaproxyListener.management(warren)],
});
pair.connections.allowFrom(brokers.Peer.ipv4('10.1.0.0/16'), brokers.Port.amqp);
new alicloud.LoadBalancer(stack, 'balancer', {
  network,
  servers: platform,
  listeners: [alicloud.LoadBalancerListener.amqp(cluster)],
  allowFrom: [brokers.Peer.ipv4('10.1.0.0/16')],
});
app.synth();
`;
}

/** Adds the other four products to such a program, each with a user. */
function withAllProducts(program: string): string {
  const kinds = ['rocketmq', 'kafka', 'zookeeper', 'valkey'];
  const images = kinds.map((kind) => `${kind}: 'registry.example.com/${kind}:1', `).join('');
  const machines = kinds.map((kind) => `${kind}: { instanceType: 'ecs.g8i.2xlarge' }, `).join('');
  const products = `
const mq = new brokers.RocketMqCluster(stack, 'mq', { platform, settings: { fileReservedTime: 96 } });
mq.addTopic('orders');
mq.addUser('shop', { password: brokers.Secret.generate(stack, 'shop-password') });
mq.addAcl('shop', { topics: ['orders'], actions: ['Pub'] });
const kafka = new brokers.KafkaCluster(stack, 'events', { platform, settings: { 'num.io.threads': 4 } });
kafka.addTopic('orders').grantProduce(kafka.addUser('shop'));
new brokers.ZooKeeperEnsemble(stack, 'locks', { platform }).addUser('shop');
const valkey = new brokers.ValkeyReplication(stack, 'cache', { platform });
valkey.addUser('shop', { keys: ['orders:*'] });
new brokers.HaproxyPair(stack, 'cache-front', { platform, listeners: [valkey.primaryListener()] });
`;
  return program
    .replace('fromRegistry({', `$& ${images}`)
    .replace('machines: {', `$& ${machines}`)
    .replace('app.synth();', `${products}$&`);
}

/** All products with backups and monitoring. */
function withBackups(platform: string, target: string): string {
  return `
import { AlicloudProvider } from '@cdktf/provider-alicloud/lib/provider';
import { App, TerraformStack } from 'cdktf';
import * as brokers from 'cdktf-brokers';
import * as alicloud from 'cdktf-brokers/alicloud';

const app = new App();
const stack = new TerraformStack(app, 'messaging');
${platform}
const version = brokers.RabbitMqVersion.V4_3;
const cluster = new brokers.RabbitMqCluster(stack, 'orders', { platform, hosts: 3, version });
const incoming = cluster.addQueue('incoming');
incoming.bindTo(cluster.addExchange('shop', { type: 'topic' }), 'order.*');
incoming.grantConsume(cluster.addUser('app'));
const clusters = [
  cluster,
  new brokers.RocketMqCluster(stack, 'mq', { platform }),
  new brokers.KafkaCluster(stack, 'events', { platform }),
  new brokers.ZooKeeperEnsemble(stack, 'locks', { platform }),
  new brokers.ValkeyReplication(stack, 'cache', { platform }),
];
new brokers.Backup(stack, 'backup', { of: clusters, to: brokers.Backup.${target} });
new brokers.Monitoring(stack, 'monitoring', { platform });
app.synth();
`;
}

const CLOUD = `
new AlicloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
const network = new alicloud.Network(stack, 'network', { cidr: '10.0.0.0/16', zones, natGateway: true });
const machineImage = alicloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13');
const machine = { instanceType: 'ecs.g8i.4xlarge' };`;
const [FOLDER, BUCKET] = ["folder('/mnt/backups')", "oss('acme-backups')"];

/** Each platform of the releases since a9ac1bb9, with a target for its backups. */
const PLATFORMS = [
  [
    'on Docker',
    "const platform = new brokers.DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24' });",
    FOLDER,
  ],
  [
    'on servers',
    "const platform = new brokers.SshPlatform(stack, 'servers', { machines: ['10.0.0.11', '10.0.0.12', '10.0.0.13'] });",
    FOLDER,
  ],
  [
    'on machines',
    `${CLOUD}
const kinds = ['rabbitmq', 'rocketmq', 'kafka', 'zookeeper', 'valkey', 'monitoring'];
const machines = Object.fromEntries(kinds.map((kind) => [kind, machine]));
const platform = new alicloud.EcsPlatform(stack, 'ecs', { network, machineImage, machines });`,
    BUCKET,
  ],
  [
    'on shared machines',
    `${CLOUD}
const platform = new alicloud.SharedEcsPlatform(stack, 'shared', { network, machineImage, machines: machine });`,
    BUCKET,
  ],
] as const;

const WITH_DEFAULT_SUBNET = `
import { App, TerraformStack } from 'cdktf';
import * as brokers from 'cdktf-brokers';

const app = new App();
const stack = new TerraformStack(app, 'messaging');
const platform = new brokers.DockerPlatform(stack, 'docker');
const version = brokers.RabbitMqVersion.V4_3;
const cluster = new brokers.RabbitMqCluster(stack, 'orders', { platform, hosts: 3, version });
const incoming = cluster.addQueue('incoming');
incoming.bindTo(cluster.addExchange('shop', { type: 'topic' }), 'order.*');
incoming.grantConsume(cluster.addUser('app'));
const pair = new brokers.HaproxyPair(stack, 'front', { platform, listeners: cluster.listeners() });
platform.publish(pair, { amqp: '127.0.0.1:5672' });
app.synth();
`;

export const PROGRAMS: readonly Program[] = [
  {
    commits: ['f50f43c'],
    about: 'on Docker',
    text: onDocker(
      "{ rabbitmq: 'rabbitmq:4.0.9', proxy: 'instantlinux/haproxy-keepalived:3.2.4-alpine-2.3.1-r0' }",
      'V4_0',
    ),
  },
  { commits: ['f50f43c'], about: 'on machines', text: onMachines('V4_0') },
  {
    commits: ['cba69cf'],
    about: 'on Docker',
    text: onDocker("{ rabbitmq: 'rabbitmq:4.3.5', proxy: 'cdktf-brokers/proxy:3.2' }", 'V4_3'),
  },
  { commits: ['cba69cf'], about: 'on machines', text: onMachines('V4_3') },
  {
    commits: ['8d32646'],
    about: 'on Docker',
    text: withAllProducts(
      onDocker("{ rabbitmq: 'rabbitmq:4.3.5', proxy: 'cdktf-brokers/proxy:3.2' }", 'V4_3'),
    ),
  },
  { commits: ['8d32646'], about: 'on machines', text: withAllProducts(onMachines('V4_3')) },
  ...PLATFORMS.map(([about, platform, target]) => ({
    commits: ['a9ac1bb9', '6828eb98', 'e0c854b0', '19938ff6'],
    about,
    text: withBackups(platform, target),
  })),
  { commits: ['6828eb98', 'e0c854b0', '19938ff6'], about: 'from its README', text: WITH_DEFAULT_SUBNET },
];
