// A program that is valid for release 8d32646. It is self-contained, so that a test can compile it against
// that release.
import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import {
  DockerPlatform,
  HaproxyListener,
  HaproxyPair,
  Images,
  KafkaCluster,
  RabbitMqCluster,
  RabbitMqVersion,
  RocketMqCluster,
  Secret,
  ValkeyReplication,
  ZooKeeperEnsemble,
} from '../../../lib';

/** Settings that the test passes to the program. */
export interface ReleasedSettings {
  readonly prefix: string;
  readonly subnet: string;
  readonly product: keyof typeof PRODUCTS;
  readonly images: Readonly<Record<string, string>>;
  /** Users besides `app`. They have the same password and permissions as `app`. */
  readonly others: readonly string[];
  /** Needs release 0.7.0. @default the product's */
  readonly hosts?: number;
  /** Needs release 0.8.0. @default 'retain' */
  readonly removalPolicy?: 'delete';
}

interface Common {
  readonly platform: DockerPlatform;
  readonly name: string;
  readonly readyTimeoutSeconds: number;
}

/** Declares `orders` and `USERS`, and returns the endpoint that the contract row's client connects to. */
type Declare = (stack: TerraformStack, common: Common, password: Secret) => string;

function pairBefore(stack: TerraformStack, common: Common, listener: HaproxyListener): string {
  const { platform, name, readyTimeoutSeconds } = common;
  const props = { platform, readyTimeoutSeconds, name: `${name}-proxy`, listeners: [listener] };
  return new HaproxyPair(stack, 'proxy', props).endpoint(listener.name);
}

const SETTINGS = JSON.parse(readFileSync('settings.json', 'utf8')) as ReleasedSettings;
const USERS = ['app', ...SETTINGS.others];

const PRODUCTS = {
  rabbitmq: (stack, common, password) => {
    const cluster = new RabbitMqCluster(stack, 'rabbitmq', { ...common, version: RabbitMqVersion.of('4.3') });
    cluster.addQueue('orders');
    for (const user of USERS)
      cluster.addUser(user, { password, permissions: [{ write: '.*', read: '^orders$' }] });
    return pairBefore(stack, common, HaproxyListener.amqp(cluster));
  },
  kafka: (stack, common, password) => {
    const cluster = new KafkaCluster(stack, 'kafka', common);
    cluster.addTopic('orders');
    for (const user of USERS) cluster.addUser(user, { password });
    return cluster.bootstrapServers.join();
  },
  rocketmq: (stack, common, password) => {
    const cluster = new RocketMqCluster(stack, 'rocketmq', { ...common, groups: 1, copies: 2 });
    cluster.addTopic('orders');
    for (const user of USERS) cluster.addUser(user, { password });
    return cluster.nodes[0]?.address ?? '';
  },
  zookeeper: (stack, common, password) => {
    const ensemble = new ZooKeeperEnsemble(stack, 'zookeeper', common);
    for (const user of USERS) ensemble.addUser(user, { password });
    return ensemble.connectString;
  },
  valkey: (stack, common, password) => {
    const replication = new ValkeyReplication(stack, 'valkey', { ...common, downAfterMilliseconds: 5000 });
    for (const user of USERS) replication.addUser(user, { password, keys: ['orders:*'] });
    return pairBefore(stack, common, replication.primaryListener());
  },
} satisfies Record<string, Declare>;

const { prefix, subnet, product, images, hosts, removalPolicy } = SETTINGS;
const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet,
  images: Images.onEngine(images),
  networkName: `${prefix}-network`,
  ...(removalPolicy && { removalPolicy }),
});
const password = Secret.generate(stack, 'app-password');
const common = {
  platform,
  name: `${prefix}-it`,
  readyTimeoutSeconds: 600,
  ...(hosts !== undefined && { hosts }),
};
const outputs = { endpoint: PRODUCTS[product](stack, common, password), password: password.value };
for (const [name, value] of Object.entries(outputs))
  new TerraformOutput(stack, name, { value, sensitive: true, staticId: true });
app.synth();
