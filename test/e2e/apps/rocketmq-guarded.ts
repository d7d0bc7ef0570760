import { App } from 'cdktf';
import {
  Images,
  RocketMqCluster,
  RocketMqClusterProps,
  RocketMqConsumerGroupOptions,
  RocketMqTopicOptions,
} from '../../../lib';
import { engineImages } from '../../../scripts/engine-images';
import { useMemoryDisks } from './memory-disks';
import { declareWaiting } from './rocketmq-waiting';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings of a cluster without a front end, whose disks a test damages. */
export interface GuardedRocketMqSettings extends Place {
  readonly image: string;
  readonly props: Pick<
    RocketMqClusterProps,
    | 'hosts'
    | 'groups'
    | 'copies'
    | 'replication'
    | 'slaveActingMaster'
    | 'memoryMiB'
    | 'retentionHours'
    | 'remotingPort'
    | 'settings'
  >;
  /** Topics besides `orders`. @default none */
  readonly topics?: Readonly<Record<string, RocketMqTopicOptions>>;
  /** @default none */
  readonly consumerGroups?: Readonly<Record<string, RocketMqConsumerGroupOptions>>;
  /** A user who may use the topics and groups that begin with its name, and send replies. @default none */
  readonly user?: string;
  /** Whether to declare the topic and the consumer groups that `waitingClient` uses. @default false */
  readonly waiting?: boolean;
  /** Volumes that become a small tmpfs, by id, with their size in MiB. @default none */
  readonly smallVolumes?: Readonly<Record<string, number>>;
}

export function declare(app: App, settings: GuardedRocketMqSettings): void {
  const { prefix, image, props, topics = {}, consumerGroups = {}, smallVolumes = {} } = settings;
  const images = Images.onEngine({ rocketmq: image, proxy: engineImages().proxy });
  const { stack, platform } = dockerStack(app, settings, images);
  const cluster = new RocketMqCluster(stack, 'mq', {
    platform,
    name: `${prefix}-mq`,
    groups: 1,
    // The tests expect one master and one slave.
    copies: Math.min(2, props.hosts ?? 2),
    readyTimeoutSeconds: 600,
    ...props,
  });
  for (const [name, options] of Object.entries({ orders: {}, ...topics })) cluster.addTopic(name, options);
  for (const [name, options] of Object.entries(consumerGroups)) cluster.addConsumerGroup(name, options);
  if (settings.waiting === true) declareWaiting(cluster);
  if (settings.user !== undefined) {
    const [user, own] = [cluster.addUser(settings.user), `${settings.user}-*`];
    cluster.addAcl(user, { topics: [own], consumerGroups: [own], actions: ['Pub', 'Sub', 'Get'] });
    cluster.addAcl(user, { topics: [`${prefix}-mq_REPLY_TOPIC`], actions: ['Pub'] });
  }
  useMemoryDisks(stack, smallVolumes);
  addOutputs(stack, { endpoint: cluster.endpoints[0], password: cluster.administratorPassword.value });
}
