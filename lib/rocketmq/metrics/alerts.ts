import { AlertRule, Measurement, PatternThreshold, Series } from '../../core/model/product/metrics';
import { literalPattern, addLabelMatcher, defineMeasurement } from '../../core/model/product/promql';
import { consumerAlerts, expiryAlert } from '../../core/watching/consumer-alerts';
import { OUTAGE, tooFewServers } from '../../core/watching/outages';
import { RocketMqConsumerGroupAlarm } from '../declarations/consumer-group';

/** Holds what the alerts know of a cluster. */
export interface WatchedCluster {
  /** Number of brokers in a group. */
  readonly copies: number;
  readonly proxies: number;
  readonly hasControllers: boolean;
  /** Thresholds by consumer group. */
  readonly alarms: ReadonlyMap<string, RocketMqConsumerGroupAlarm>;
}

/** Adds up a count of each consumer group. Two brokers of a group report it while the master changes. */
export function byConsumerGroup(selector: string): string {
  return `sum by (consumer_group) (max by (consumer_group, service) (${selector}))`;
}

/** Selects the size of each in-sync set. The service of a broker has the name of its group. */
export function inSyncReplicas(series: Series): string {
  return `max by (service) (${series('brokers_rocketmq_in_sync_copies')})`;
}

/** Lists the alerts of a cluster. */
export function rocketMqAlerts(
  series: Series,
  cluster: WatchedCluster,
  patterns: readonly PatternThreshold[],
): readonly AlertRule[] {
  const declared = [...cluster.alarms].flatMap(([group, alarm]) =>
    (['consumerLag', 'deadLetters'] as const).flatMap((option) => {
      const messages = alarm[option];
      return messages === undefined ? [] : [{ names: literalPattern(group), option, messages }];
    }),
  );
  return [
    tooFewServers(series, 'proxy', 1, cluster.proxies),
    writesAlert(series),
    ...brokerAlerts(series, cluster),
    ...(cluster.hasControllers ? [controllerAlert(series)] : []),
    ...groupAlerts(series, [...declared, ...patterns]),
  ];
}

function writesAlert(series: Series): AlertRule {
  const writable = `max(${series('brokers_rocketmq_takes_writes')}) == 1`;
  return {
    ...OUTAGE,
    name: 'NoWritableBrokerGroup',
    expression: `count(${series('up')}) unless ${writable}`,
    measuredBy: defineMeasurement(writable),
    summary: {
      en: 'no broker group has a master that can confirm messages',
      zh: '所有 broker 组都没有能够确认消息的 master',
    },
  };
}

function brokerAlerts(series: Series, { copies }: WatchedCluster): readonly AlertRule[] {
  // The second bit allows writes. A previous master has it cleared until its restart, and reports no in-sync
  // set.
  const isReadOnly = `${series('rocketmq_broker_permission')} % 4 < 2`;
  const readOnlyMaster = `${isReadOnly} and on (host, service) ${series('brokers_rocketmq_in_sync_copies')}`;
  return [
    {
      name: 'BrokerGroupWithoutMaster',
      expression: `max by (broker_group) (${series('brokers_rocketmq_has_master')}) == 0`,
      measuredBy: defineMeasurement(series('brokers_rocketmq_has_master'), 'broker_group'),
      forSeconds: 30,
      severity: 'critical',
      role: 'impact',
      summary: {
        en: '{broker_group} has no master, so it takes no messages',
        zh: '{broker_group} 没有 master，无法写入消息',
      },
      next: 'status',
    },
    {
      name: 'InSyncSetShrunk',
      expression: `${inSyncReplicas(series)} < ${copies}`,
      measuredBy: defineMeasurement(inSyncReplicas(series), 'service'),
      forSeconds: 90,
      severity: 'warning',
      role: 'consequence',
      summary: {
        en: `{service} has only {value} of ${copies} replicas in sync`,
        zh: `{service} 的 ${copies} 个副本中只有 {value} 个保持同步`,
      },
      next: 'status',
    },
    {
      name: 'WritesStopped',
      expression: `max by (host, service) (${series('brokers_rocketmq_disk_full')} == 1 or ${readOnlyMaster})`,
      measuredBy: defineMeasurement(series('brokers_rocketmq_disk_full'), 'host', 'service'),
      forSeconds: 30,
      severity: 'critical',
      role: 'impact',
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
    measuredBy: defineMeasurement(series('brokers_rocketmq_controller_active')),
    forSeconds: 30,
    severity: 'critical',
    role: 'impact',
    summary: {
      en: 'No controller is active, so no failed master is replaced',
      zh: '没有活跃的控制器，故障的 master 无法被接替',
    },
    next: 'status',
  };
}

function groupAlerts(series: Series, thresholds: readonly PatternThreshold[]): readonly AlertRule[] {
  const count = (metric: string, groups = '.+'): string =>
    byConsumerGroup(addLabelMatcher(series(`brokers_rocketmq_${metric}`), 'consumer_group', groups));
  const expiring = series('brokers_rocketmq_consumer_expiring');
  return [
    ...consumerAlerts({
      lag: (groups) => count('consumer_lag', groups),
      offsets: count('consumer_offset'),
      hasTopic: false,
      thresholds: thresholds.filter(({ option }) => option === 'consumerLag'),
      next: 'status --verbose',
    }).map((rule) => ({ ...rule, measuredBy: ofAllMasters(series, count('consumer_lag')) })),
    expiryAlert(
      `sum by (consumer_group, topic) (max by (consumer_group, topic, service) (${expiring}))`,
      ofAllMasters(series, count('consumer_lag')),
    ),
    ...thresholds
      .filter(({ option }) => option === 'deadLetters')
      .map(({ names, messages }): AlertRule => ({
        name: 'DeadLetters',
        expression: `${count('dead_letters', names)} >= ${messages}`,
        measuredBy: ofAllMasters(series, count('dead_letters')),
        forSeconds: 20,
        severity: 'warning',
        summary: {
          en: 'Consumer group {consumer_group} has unread dead letters: {value}',
          zh: '消费组 {consumer_group} 有 {value} 条未读的死信',
        },
        next: 'cli {cluster} -- mqadmin topicList',
      })),
  ];
}

/** Each master counts its own part, so the sum is too low while one is missing. */
function ofAllMasters(series: Series, sum: string): Measurement {
  const missing = `max by (broker_group) (${series('brokers_rocketmq_has_master')}) == 0`;
  return defineMeasurement(`${sum} unless on () ${missing}`, 'consumer_group');
}
