import { App, Fn, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Images } from '../../lib/core/images';
import { defined } from '../../lib/core/model/options';
import { Secret } from '../../lib/core/secret';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { KafkaCluster } from '../../lib/kafka/cluster';
import { KafkaClusterProps } from '../../lib/kafka/cluster-props';
import { KafkaTopicOptions } from '../../lib/kafka/declarations/topic';
import { KafkaQuota } from '../../lib/kafka/declarations/user';
import { KafkaVersion } from '../../lib/kafka/version';

/** Settings of a cluster that a scenario changes from deploy to deploy. */
export interface KafkaDayTwoSettings extends Pick<
  KafkaClusterProps,
  | 'hosts'
  | 'addresses'
  | 'dedicatedControllers'
  | 'rebalance'
  | 'brokerProperties'
  | 'controllerProperties'
  | 'defaultQuota'
> {
  readonly prefix: string;
  readonly subnet: string;
  readonly images: Readonly<Record<string, string>>;
  readonly version?: string;
  readonly metadataVersion?: string;
  /** The user `app` may use them all. */
  readonly topics: Readonly<Record<string, KafkaTopicOptions>>;
  /** Quota of a further user, `guest`, who exists only with it. */
  readonly guest?: KafkaQuota | undefined;
  /** Paths of the certificate and its key. Terraform reads both, so that only the nodes can check them. */
  readonly pair?: { readonly certificate: string; readonly key: string };
  /** Broker N is published on the loopback address, N ports above this one. */
  readonly publishedAbove?: number;
}

const { prefix, subnet, images, version, metadataVersion, topics, guest, pair, publishedAbove, ...settings } =
  JSON.parse(readFileSync('settings.json', 'utf8')) as KafkaDayTwoSettings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const networkName = `${prefix}-network`;
const platform = new DockerPlatform(stack, 'docker', {
  subnet,
  images: Images.onEngine(images),
  networkName,
});
const versionOf = (text: string | undefined) => (text === undefined ? undefined : KafkaVersion.of(text));
const cluster = new KafkaCluster(stack, 'kafka', {
  platform,
  name: `${prefix}-kafka`,
  readyTimeoutSeconds: 900,
  memoryMiB: { broker: 512, controller: 256 },
  // A busy machine must neither fence brokers nor depose controllers.
  controllerProperties: { 'broker.session.timeout.ms': 9000, 'controller.quorum.fetch.timeout.ms': 4000 },
  ...defined({
    version: versionOf(version),
    metadataVersion: versionOf(metadataVersion),
    tls: pair && { certificate: Secret.of(Fn.file(pair.certificate)), key: Secret.of(Fn.file(pair.key)) },
  }),
  ...settings,
});
const user = cluster.addUser('app');
for (const [name, options] of Object.entries(topics)) {
  const topic = cluster.addTopic(name, options);
  topic.grantProduce(user, { transactionalIds: ['app-*'] });
  topic.grantConsume(user, { groups: ['*'] });
}
if (guest !== undefined)
  cluster.addAcl(cluster.addUser('guest', { quota: guest }), { topics: ['*'], operations: ['Describe'] });
if (publishedAbove !== undefined) {
  const ports = cluster.brokers.map(
    ({ id, portName }) => [portName, `127.0.0.1:${publishedAbove + id}`] as const,
  );
  platform.publish(cluster, Object.fromEntries(ports));
}
for (const [name, value] of Object.entries({
  bootstrap_servers: cluster.bootstrapServers.join(','),
  forwarded_servers: cluster.forwardedServers.join(','),
  app_password: user.password.value,
  administrator_password: cluster.administratorPassword.value,
}))
  new TerraformOutput(stack, name, { value, sensitive: true, staticId: true });
app.synth();
