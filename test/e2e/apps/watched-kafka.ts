import { Volume } from '@cdktf/provider-docker/lib/volume';
import { App } from 'cdktf';
import { KafkaCluster } from '../../../lib';
import { GroupSpec } from '../../../lib/core/model/host';
import { FEW_PARTITIONS } from '../kafka/frugal-servers';
import { frugalJava } from './frugal-java';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs } from './stack';

export interface WatchedKafkaSettings extends MonitoredPlace {
  /** Threshold of the topic `invoices`. */
  readonly consumerLag: number;
}

class FrugalCluster extends KafkaCluster {
  protected override groupSpec(): GroupSpec {
    return frugalJava(super.groupSpec());
  }
}

/** Declares three hosts. The first broker has its disk in memory, and a watched cluster logs JSON. */
export function declare(app: App, settings: WatchedKafkaSettings): void {
  const { stack, platform, watch } = monitoredStack(app, settings);
  const name = `${settings.prefix}-kafka`;
  const kafka = new FrugalCluster(stack, 'kafka', {
    platform,
    name,
    memoryMiB: { broker: 512, controller: 256 },
    diskFreeLimitMiB: 32,
    logFormat: settings.isWatched === false ? 'text' : 'json',
    readyTimeoutSeconds: 600,
    settings: FEW_PARTITIONS,
  });
  const user = kafka.addUser('app');
  for (const topic of [
    kafka.addTopic('orders'),
    kafka.addTopic('invoices', { alarm: { consumerLag: settings.consumerLag } }),
  ]) {
    topic.grantProduce(user);
    topic.grantConsume(user, { groups: ['billing*'] });
  }
  kafka.addTopic('single', { replicationFactor: 1 });
  kafka.addTopic('strict', { config: { 'min.insync.replicas': 3 } });
  addOutputs(stack, {
    bootstrap_servers: kafka.bootstrapServers,
    app_name: user.name,
    app_password: user.password.value,
    administrator_name: kafka.administratorName,
    administrator_password: kafka.administratorPassword.value,
  });
  for (const volume of stack.node.findAll())
    if (volume instanceof Volume && volume.nameInput === `${name}-1-broker-data`)
      volume.driverOpts = { type: 'tmpfs', device: 'tmpfs', o: 'size=256m' };
  watch([kafka]);
}
