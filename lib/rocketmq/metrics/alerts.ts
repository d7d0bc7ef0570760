import { AlertRule, Series } from '../../core/model/metrics';
import { RocketMqConsumerGroupAlarm } from '../declarations/consumer-group';

/** Holds what the alerts know of a cluster. */
export interface WatchedCluster {
  readonly name: string;
  /** Number of brokers in a group. */
  readonly copies: number;
  readonly hasControllers: boolean;
  /** Thresholds by consumer group. */
  readonly alarms: ReadonlyMap<string, RocketMqConsumerGroupAlarm>;
}

/** Adds up a count of each consumer group. Two brokers of a group report it while the master changes. */
export function byConsumerGroup(selector: string): string {
  return `sum by (consumer_group) (max by (consumer_group, service) (${selector}))`;
}

/** Selects the size of each in-sync set. The service of a broker has the name of its group. */
export function inSyncCopies(series: Series): string {
  return `max by (service) (${series('brokers_rocketmq_in_sync_copies')})`;
}

/** Lists the alerts of a cluster. */
export function rocketMqAlerts(series: Series, cluster: WatchedCluster): readonly AlertRule[] {
  return [
    ...brokerAlerts(series, cluster),
    ...(cluster.hasControllers ? [controllerAlert(series)] : []),
    ...[...cluster.alarms].flatMap(([group, alarm]) => consumerAlerts(series, cluster.name, group, alarm)),
  ];
}

function brokerAlerts(series: Series, { copies, hasControllers }: WatchedCluster): readonly AlertRule[] {
  // The second bit allows writes. A former master lacks it until its restart, and reports no in-sync set.
  const isReadOnly = `${series('rocketmq_broker_permission')} % 4 < 2`;
  const readOnlyMaster = `${isReadOnly} and on (host, service) ${series('brokers_rocketmq_in_sync_copies')}`;
  return [
    {
      name: 'BrokerGroupWithoutMaster',
      expression: `max by (broker_group) (${series('brokers_rocketmq_has_master')}) == 0`,
      forSeconds: 30,
      severity: 'critical',
      // Where no other broker can become the master, one dead host is enough.
      ...(hasControllers && copies > 1 ? {} : { role: 'consequence' }),
      summary: {
        en: '{broker_group} has no master, so it takes no messages',
        zh: '{broker_group} 没有 master，无法写入消息',
      },
      next: 'status',
    },
    {
      name: 'InSyncSetShrunk',
      expression: `${inSyncCopies(series)} < ${copies}`,
      forSeconds: 90,
      severity: 'warning',
      role: 'consequence',
      summary: {
        en: `{service} has only {value} of ${copies} copies in sync`,
        zh: `{service} 的 ${copies} 个副本中只有 {value} 个保持同步`,
      },
      next: 'status',
    },
    {
      name: 'WritesStopped',
      expression: `max by (host, service) (${series('brokers_rocketmq_disk_full')} == 1 or ${readOnlyMaster})`,
      forSeconds: 30,
      severity: 'critical',
      summary: {
        en: '{service} takes no messages, since its broker on {host} has a full disk or is read-only',
        zh: '{service} 无法写入消息：它在 {host} 上的 broker 磁盘已满或为只读',
      },
      next: 'status',
    },
  ];
}

function controllerAlert(series: Series): AlertRule {
  return {
    name: 'NoActiveController',
    expression: `max(${series('brokers_rocketmq_controller_active')}) == 0`,
    forSeconds: 30,
    severity: 'critical',
    summary: {
      en: 'No controller is active, so no failed master is replaced',
      zh: '没有活跃的控制器，故障的 master 无法被接替',
    },
    next: 'status',
  };
}

function consumerAlerts(
  series: Series,
  cluster: string,
  group: string,
  { consumerLag, deadLetters }: RocketMqConsumerGroupAlarm,
): readonly AlertRule[] {
  const count = (metric: string): string => byConsumerGroup(series(metric, { consumer_group: group }));
  const lag: AlertRule = {
    name: 'ConsumerLag',
    expression: `${count('brokers_rocketmq_consumer_lag')} >= ${consumerLag}`,
    forSeconds: 60,
    severity: 'warning',
    summary: {
      en: 'Consumer group {consumer_group} is {value} messages behind',
      zh: '消费组 {consumer_group} 积压了 {value} 条消息',
    },
    next: `cli ${cluster} -- mqadmin consumerProgress`,
  };
  const dead: AlertRule = {
    name: 'DeadLetters',
    expression: `${count('brokers_rocketmq_dead_letters')} >= ${deadLetters}`,
    forSeconds: 20,
    severity: 'warning',
    summary: {
      en: 'Consumer group {consumer_group} has unread dead letters: {value}',
      zh: '消费组 {consumer_group} 有 {value} 条未读的死信',
    },
    next: `cli ${cluster} -- mqadmin topicList`,
  };
  return [...(consumerLag === undefined ? [] : [lag]), ...(deadLetters === undefined ? [] : [dead])];
}
