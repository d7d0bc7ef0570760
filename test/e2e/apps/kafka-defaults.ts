// A Kafka cluster with no option. A test also compiles it against release 0.7.0.
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import * as brokers from '../../../lib';
import { dockerStack, Place } from './stack';

/** Settings that the test passes to the program. */
export interface KafkaDefaultsSettings extends Place {
  /** Those of the topic `grown`. */
  readonly partitions: number;
  /** @default 3 */
  readonly hosts?: number;
  /** @default none */
  readonly settings?: Readonly<Record<string, number>>;
}

const SETTINGS = JSON.parse(readFileSync('settings.json', 'utf8')) as KafkaDefaultsSettings;
const { prefix, hosts, partitions, settings } = SETTINGS;

const app = new App();
const { stack, platform } = dockerStack(app, SETTINGS);
const cluster = new brokers.KafkaCluster(stack, 'kafka', {
  platform,
  name: `${prefix}-it`,
  readyTimeoutSeconds: 900,
  ...(hosts !== undefined && { hosts }),
  ...(settings && { settings }),
});
const user = cluster.addUser('app');
const topics = [
  ...['first', 'payments', 'aging', 'single'].map((name) => cluster.addTopic(name)),
  cluster.addTopic('grown', { partitions }),
  cluster.addTopic('bounded', { partitions: 1, config: { 'retention.bytes': 2 ** 20 } }),
  cluster.addTopic('marked', {
    partitions: 1,
    config: { 'retention.ms': 40_000, 'message.timestamp.after.max.ms': 2 ** 30 },
  }),
];
for (const topic of topics) {
  topic.grantProduce(user, { transactionalIds: ['fill-*'] });
  topic.grantConsume(user, { groups: ['*'] });
}
app.synth();
