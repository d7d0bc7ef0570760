// A RocketMQ cluster with no option, behind a pair of proxies. A test also compiles it against release 0.7.0.
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import * as brokers from '../../../lib';
import { FrugalRocketMq } from './frugal-java';
import { useDevices } from './memory-disks';
import { dockerStack, Place } from './stack';

const SETTINGS = JSON.parse(readFileSync('settings.json', 'utf8')) as Place;
const { prefix } = SETTINGS;

const app = new App();
const { stack, platform } = dockerStack(app, SETTINGS);
const cluster = new FrugalRocketMq(stack, 'rocketmq', {
  platform,
  name: `${prefix}-it`,
  readyTimeoutSeconds: 900,
});
const user = cluster.addUser('app');
for (const name of ['orders', 'payments', 'audit']) {
  const topic = cluster.addTopic(name);
  topic.grantProduce(user);
  topic.grantConsume(user, { groups: [cluster.addConsumerGroup(name)] });
}
new brokers.HaproxyPair(stack, 'proxy', {
  platform,
  name: `${prefix}-proxy`,
  listeners: cluster.listeners(),
});
if (process.env['DEVICES'] !== undefined) useDevices(app);
app.synth();
