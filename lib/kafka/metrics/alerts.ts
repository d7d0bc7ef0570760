import { AlertRule, Series } from '../../core/model/metrics';
import { heapAlert, HeapMetrics } from '../../core/watching/java-heap-metrics';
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
export function consumerLag(series: Series, labels: Readonly<Record<string, string>> = {}): string {
  return `max by (consumer_group, topic) (${series('brokers_kafka_consumer_lag', labels)})`;
}

/**
 * Lists the alerts of the cluster `name`.
 * @param alarms thresholds by topic
 */
export function kafkaAlerts(
  series: Series,
  name: string,
  alarms: ReadonlyMap<string, KafkaTopicAlarm>,
): readonly AlertRule[] {
  const lags = [...alarms].flatMap(([topic, { consumerLag: threshold }]) =>
    threshold === undefined ? [] : [lagAlert(`${consumerLag(series, { topic })} >= ${threshold}`, name)],
  );
  return [...serverAlerts(series), ...partitionAlerts(series, name), heapAlert(series, HEAP), ...lags];
}

function serverAlerts(series: Series): readonly AlertRule[] {
  return [
    {
      name: 'NoActiveController',
      expression: `max(${series('kafka_controller_active')}) == 0`,
      forSeconds: 30,
      severity: 'critical',
      summary: {
        en: 'No controller is active, so no failed broker is replaced',
        zh: '没有活跃的控制器，故障的 broker 无法被接替',
      },
      next: 'status',
    },
    {
      name: 'WritesStopped',
      expression: `max by (host, service) (${series('brokers_kafka_stops_producers')}) == 1`,
      forSeconds: 20,
      severity: 'critical',
      summary: {
        en: 'All producers are stopped, since the disk of {host} is nearly full',
        zh: '{host} 的磁盘将满，所有生产者已被停止写入',
      },
      next: 'status',
    },
  ];
}

function partitionAlerts(series: Series, name: string): readonly AlertRule[] {
  const describe = `cli ${name} -- kafka-topics --describe`;
  return [
    {
      name: 'PartitionWithoutLeader',
      expression: `${offlinePartitions(series)} > 0`,
      forSeconds: 30,
      severity: 'critical',
      summary: {
        en: 'Partitions without a leader can be neither written nor read: {value}',
        zh: '{value} 个分区没有 leader，无法读写',
      },
      next: `${describe} --unavailable-partitions`,
    },
    {
      name: 'PartitionStalled',
      expression: `sum(${series('kafka_server_under_min_isr_partitions')}) > 0`,
      forSeconds: 30,
      severity: 'critical',
      summary: {
        en: 'Partitions with too few in-sync replicas take no messages: {value}',
        zh: '{value} 个分区的同步副本不足，无法写入消息',
      },
      next: `${describe} --under-min-isr-partitions`,
    },
    {
      name: 'PartitionUnderReplicated',
      expression: `sum(${series('kafka_server_under_replicated_partitions')}) > 0`,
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

function lagAlert(expression: string, name: string): AlertRule {
  return {
    name: 'ConsumerLag',
    expression,
    forSeconds: 60,
    severity: 'warning',
    summary: {
      en: 'Consumer group {consumer_group} is {value} messages behind on topic {topic}',
      zh: '消费组 {consumer_group} 在主题 {topic} 上积压了 {value} 条消息',
    },
    next: `cli ${name} -- kafka-consumer-groups --describe --all-groups`,
  };
}
