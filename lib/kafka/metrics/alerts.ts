import { AlertRule, PatternThreshold, Series } from '../../core/model/product/metrics';
import { literalPattern, addLabelMatcher, defineMeasurement } from '../../core/model/product/promql';
import { consumerAlerts, expiryAlert } from '../../core/watching/consumer-alerts';
import { heapAlert, HeapMetrics } from '../../core/watching/java-heap-metrics';
import { OUTAGE, tooFewServers } from '../../core/watching/outages';
import { KafkaTopicAlarm } from '../declarations/topic';

export const HEAP: HeapMetrics = {
  usedByPool: 'jvm_memory_pool_used_bytes',
  limitByArea: 'jvm_memory_max_bytes',
};

/** Counts the partitions without a leader. A controller that is cut off has an old count. */
export function offlinePartitions(series: Series): string {
  const active = `${series('kafka_controller_active')} == 1`;
  return `max(${series('kafka_controller_offline_partitions')} and on (host) ${active})`;
}

/** Selects the lag of each consumer group. Two brokers report a group while it moves between them. */
export function consumerLag(series: Series, topics = '.+'): string {
  return `max by (consumer_group, topic) (${addLabelMatcher(series('brokers_kafka_consumer_lag'), 'topic', topics)})`;
}

/** Holds what the alerts know of a cluster. */
export interface WatchedCluster {
  /** Thresholds by topic. */
  readonly alarms: ReadonlyMap<string, KafkaTopicAlarm>;
  readonly brokers: number;
  readonly minInSyncReplicas: number;
}

/** Lists the alerts of a cluster. */
export function kafkaAlerts(
  series: Series,
  { alarms, brokers, minInSyncReplicas }: WatchedCluster,
  patterns: readonly PatternThreshold[],
): readonly AlertRule[] {
  const declared = [...alarms].flatMap(([topic, { consumerLag: messages }]) =>
    messages === undefined ? [] : [{ names: literalPattern(topic), messages }],
  );
  const offsets = `max by (consumer_group, topic) (${series('brokers_kafka_consumer_offset')})`;
  return [
    tooFewServers(series, 'broker', minInSyncReplicas, brokers),
    ...serverAlerts(series),
    ...partitionAlerts(series),
    heapAlert(series, HEAP),
    ...consumerAlerts({
      lag: (topics) => consumerLag(series, topics),
      offsets,
      hasTopic: true,
      thresholds: [...declared, ...patterns],
      next: "cli {cluster} -- kafka-consumer-groups --describe --group '{consumer_group}'",
    }),
    expiryAlert(
      series('brokers_kafka_consumer_expiring'),
      defineMeasurement(consumerLag(series), 'consumer_group', 'topic'),
    ),
  ];
}

function serverAlerts(series: Series): readonly AlertRule[] {
  const [active, stops] = [series('kafka_controller_active'), series('brokers_kafka_stops_producers')];
  return [
    {
      name: 'NoActiveController',
      expression: `max(${active}) == 0`,
      measuredBy: defineMeasurement(active),
      forSeconds: 30,
      severity: 'critical',
      role: 'impact',
      summary: {
        en: 'No controller is active, so no failed broker is replaced',
        zh: '没有活跃的控制器，故障的 broker 无法被接替',
      },
      next: 'status',
    },
    {
      ...OUTAGE,
      name: 'WritesStopped',
      expression: `max by (host, service) (${stops}) == 1`,
      measuredBy: defineMeasurement(stops, 'host'),
      summary: {
        en: 'all producers are stopped, since the disk of {host} is nearly full',
        zh: '{host} 的磁盘将满，所有生产者已被停止写入',
      },
    },
  ];
}

function partitionAlerts(series: Series): readonly AlertRule[] {
  const describe = 'cli {cluster} -- kafka-topics --describe';
  const [led, stalled, behind] = ['leader', 'under_min_isr', 'under_replicated'].map(
    (kind) => `sum(${series(`kafka_server_${kind}_partitions`)})`,
  ) as [string, string, string];
  const offline = offlinePartitions(series);
  const common = { forSeconds: 30, severity: 'critical', role: 'impact' } as const;
  // A partition without a leader is counted by no broker.
  const measuredBy = defineMeasurement(`${led} and ${offline} == 0`);
  return [
    {
      ...OUTAGE,
      name: 'NoWritablePartition',
      expression: `${led} - ${stalled} == 0 and (${led} > 0 or ${offline} > 0)`,
      measuredBy: defineMeasurement(`${led} > ${stalled}`),
      summary: {
        en: 'no partition has a leader with enough in-sync replicas',
        zh: '所有分区都没有 leader，或者同步副本不足',
      },
    },
    {
      ...common,
      name: 'PartitionWithoutLeader',
      expression: `${offline} > 0`,
      measuredBy,
      summary: {
        en: 'Partitions without a leader can be neither written nor read: {value}',
        zh: '{value} 个分区没有 leader，无法读写',
      },
      next: `${describe} --unavailable-partitions`,
    },
    {
      ...common,
      name: 'PartitionStalled',
      expression: `${stalled} > 0`,
      measuredBy,
      summary: {
        en: 'Partitions with too few in-sync replicas take no messages: {value}',
        zh: '{value} 个分区的同步副本不足，无法写入消息',
      },
      next: `${describe} --under-min-isr-partitions`,
    },
    {
      name: 'PartitionUnderReplicated',
      // Kafka does not count the replicas that a reassignment adds, so a deploy's moves do not raise it.
      expression: `${behind} > 0`,
      measuredBy,
      forSeconds: 120,
      severity: 'warning',
      role: 'consequence',
      summary: {
        en: 'Partitions have a replica that is not in sync: {value}',
        zh: '{value} 个分区有副本未同步',
      },
      next: `${describe} --under-replicated-partitions`,
    },
  ];
}
