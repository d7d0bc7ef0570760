import { App } from 'cdktf';
import { RocketMqCluster } from '../../../lib';
import { GroupSpec } from '../../../lib/core/model/host';
import { frugalJava } from './frugal-java';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs } from './stack';

class FrugalCluster extends RocketMqCluster {
  protected override groupSpec(): GroupSpec {
    return frugalJava(super.groupSpec());
  }
}

/** Declares three controllers and one group of two brokers. A watched cluster logs JSON. */
export function declare(app: App, settings: MonitoredPlace): void {
  const { stack, platform, watch } = monitoredStack(app, settings);
  const cluster = new FrugalCluster(stack, 'rocketmq', {
    platform,
    name: `${settings.prefix}-rocketmq`,
    groups: 1,
    logFormat: settings.isWatched === false ? 'text' : 'json',
    readyTimeoutSeconds: 900,
    settings: { timerFlushIntervalMs: 3000, registerNameServerPeriod: 10_000 },
  });
  const user = cluster.addUser('app');
  for (const group of [
    cluster.addConsumerGroup('orders', { alarm: { consumerLag: 100 } }),
    cluster.addConsumerGroup('poison', { retries: 1, alarm: { deadLetters: 1 } }),
  ]) {
    const topic = cluster.addTopic(group.name);
    topic.grantProduce(user);
    topic.grantConsume(user, { groups: [group] });
  }
  addOutputs(stack, { endpoint: cluster.endpoints[0], password: user.password.value });
  watch([cluster]);
}
