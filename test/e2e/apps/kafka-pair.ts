import { App } from 'cdktf';
import { HaproxyListener, HaproxyPair, ImageNames, Images, KafkaCluster } from '../../../lib';
import { FEW_PARTITIONS } from '../kafka/frugal-servers';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies, for brokers behind an HAProxy pair with a dedicated controller. */
export interface KafkaPairSettings extends Place {
  readonly images: ImageNames;
  readonly hosts: number;
  readonly controllerThreads: number;
  readonly segmentMilliseconds: string;
}

export function declare(app: App, settings: KafkaPairSettings): void {
  const { stack, platform } = dockerStack(app, settings, Images.onEngine(settings.images));
  const kafka = new KafkaCluster(stack, 'kafka', {
    platform,
    name: `${settings.prefix}-it`,
    readyTimeoutSeconds: 600,
    hosts: settings.hosts,
    rebalance: true,
    dedicatedControllers: { hosts: 1 },
    memoryMiB: { broker: 512, controller: 256 },
    controllerProperties: { 'background.threads': settings.controllerThreads },
    settings: FEW_PARTITIONS,
  });
  const user = kafka.addUser('app');
  const orders = kafka.addTopic('orders', {
    partitions: 4,
    config: { 'segment.ms': settings.segmentMilliseconds },
  });
  orders.grantProduce(user);
  orders.grantConsume(user, { groups: ['app'] });
  // The Docker engine that runs the tests may have a low limit on open files.
  const listeners = kafka.listeners().map((each) => HaproxyListener.from(each, { maxConnections: 500 }));
  new HaproxyPair(stack, 'proxy', { platform, name: `${settings.prefix}-proxy`, listeners });
  addOutputs(stack, {
    servers: kafka.forwardedServers,
    password: user.password.value,
    properties: user.clientProperties(),
  });
}
