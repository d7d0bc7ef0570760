// A cluster with no option that concerns the delivery of messages. A test also compiles it against 0.7.0.
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import * as brokers from '../../../lib';
import { dockerStack, Place } from './stack';

/** Settings that the test passes to the program. */
export interface DeliverySettings extends Place {
  readonly layout: Pick<brokers.RocketMqClusterProps, 'hosts' | 'groups' | 'copies' | 'replication'>;
  /** @default the package's */
  readonly image?: string | undefined;
  readonly topics: Readonly<Record<string, brokers.RocketMqTopicOptions>>;
  /** The topics that each consumer group is granted. A name with `*` is granted through `addAcl`. */
  readonly readers: Readonly<Record<string, readonly string[]>>;
}

const SETTINGS = JSON.parse(readFileSync('settings.json', 'utf8')) as DeliverySettings;

const app = new App();
const images =
  SETTINGS.image === undefined ? undefined : brokers.Images.onEngine({ rocketmq: SETTINGS.image });
const { stack, platform } = dockerStack(app, SETTINGS, images);
const cluster = new brokers.RocketMqCluster(stack, 'mq', {
  platform,
  name: `${SETTINGS.prefix}-mq`,
  readyTimeoutSeconds: 600,
  ...SETTINGS.layout,
});
const user = cluster.addUser('app');
const topics = Object.entries(SETTINGS.topics).map(([name, options]) => cluster.addTopic(name, options));
for (const topic of topics) topic.grantProduce(user);
for (const [name, granted] of Object.entries(SETTINGS.readers)) {
  const groups = [cluster.addConsumerGroup(name)];
  for (const topic of topics) if (granted.includes(topic.name)) topic.grantConsume(user, { groups });
  const prefixes = granted.filter((each) => each.endsWith('*'));
  if (prefixes.length > 0)
    cluster.addAcl(user, { topics: prefixes, consumerGroups: [name], actions: ['Sub', 'Get'] });
}
app.synth();
