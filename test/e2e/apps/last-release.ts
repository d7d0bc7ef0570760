// A program that is valid for the last release and for this one. A test compiles it against both.
import { App, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { FrugalKafka, FrugalRocketMq } from './frugal-java';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that the test passes to the program. */
export interface LastReleaseSettings extends Place {
  readonly platform: 'Docker' | 'ECS';
  readonly product: keyof typeof PRODUCTS;
}

type Common = Pick<brokers.KafkaClusterProps, 'platform' | 'readyTimeoutSeconds'> & { readonly name: string };
type Declare = (stack: TerraformStack, common: Common, password: brokers.Secret) => void;

const SETTINGS = JSON.parse(readFileSync('settings.json', 'utf8')) as LastReleaseSettings;
const CLIENTS = brokers.Peer.ipv4(SETTINGS.subnet);

const PRODUCTS = {
  rabbitmq: (stack, common, password) => {
    const props = { ...common, memoryMiB: 1024, defaultQueueType: 'quorum' } as const;
    const cluster = new brokers.RabbitMqCluster(stack, 'rabbitmq', props);
    cluster.addQueue('orders');
    cluster.addUser('app', { password, permissions: [{ write: '.*', read: '^orders$' }] });
    cluster.connections.allowDefaultPortFrom(CLIENTS);
    addOutputs(stack, { endpoint: cluster.endpoint });
  },
  valkey: (stack, common) => {
    new brokers.ValkeyReplication(stack, 'valkey', {
      ...common,
      version: brokers.ValkeyVersion.V8_1,
      memoryMiB: 128,
      downAfterMilliseconds: 10_000,
    });
  },
  rocketmq: (stack, common, password) => {
    const cluster = new FrugalRocketMq(stack, 'rocketmq', {
      ...common,
      groups: 2,
      copies: 2,
      memoryMiB: 640,
    });
    const [steps, user] = [cluster.addTopic('steps', { type: 'FIFO' }), cluster.addUser('app', { password })];
    steps.grantProduce(user);
    steps.grantConsume(user, { groups: [cluster.addConsumerGroup('steps', { ordered: true })] });
    cluster.connections.allowDefaultPortFrom(CLIENTS);
    addOutputs(stack, { endpoint: cluster.endpoints[0] });
  },
  kafka: (stack, common) => {
    const props = { ...common, hosts: 1, memoryMiB: 640, settings: { 'offsets.topic.num.partitions': 3 } };
    const near = new FrugalKafka(stack, 'source', props);
    const far = new FrugalKafka(stack, 'target', { ...props, name: `${common.name}-far` });
    // The last release's mirror starts only if the target declares no more partition replicas than it has brokers.
    for (const cluster of [near, far]) cluster.addTopic('orders', { partitions: 1 });
    for (const [id, cluster] of Object.entries({ near, far })) {
      cluster.connections.allowDefaultPortFrom(CLIENTS);
      const password = cluster.administratorPassword.value;
      addOutputs(stack, { [id]: { servers: cluster.bootstrapServers, user: 'administrator', password } });
    }
    far.addMirror('near', { from: near, topics: ['orders'], tasks: 1 });
  },
} satisfies Record<string, Declare>;

function createEcsStack(app: App): { readonly stack: TerraformStack; readonly platform: Common['platform'] } {
  const stack = new TerraformStack(app, 'local');
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  const machine = { instanceType: 'ecs.g8i.xlarge', dataDisk: { sizeGiB: 40 } };
  const platform = new alicloud.EcsPlatform(stack, 'ecs', {
    network: new alicloud.Network(stack, 'network', { cidr: SETTINGS.subnet, zones }),
    machineImage: alicloud.MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    imageSource: 'debian',
    docker: alicloud.DockerInstallation.fromDistribution(),
    machines: { [SETTINGS.product]: machine, ...(SETTINGS.product === 'kafka' && { mirror: machine }) },
  });
  return { stack, platform };
}

const app = new App();
const { stack, platform } = SETTINGS.platform === 'ECS' ? createEcsStack(app) : dockerStack(app, SETTINGS);
const password = brokers.Secret.generate(stack, 'app-password');
PRODUCTS[SETTINGS.product](
  stack,
  { platform, name: `${SETTINGS.prefix}-it`, readyTimeoutSeconds: 900 },
  password,
);
addOutputs(stack, { password: password.value });
app.synth();
