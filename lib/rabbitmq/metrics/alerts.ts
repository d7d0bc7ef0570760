import { AlertRule, Series } from '../../core/model/metrics';
import { promqlText } from '../../core/model/promql';
import { Threshold, Thresholds } from './thresholds';

const LIST_QUEUES = 'cli {cluster} -- rabbitmqctl list_queues name messages consumers';

/** Declares the alerts of a group of brokers. */
export function brokerAlerts(series: Series, { backlog, deadLetters }: Thresholds): readonly AlertRule[] {
  return [
    ...resourceAlerts(series),
    ...replicationAlerts(series),
    ...reaching(series, backlog).map((expression): AlertRule => ({
      name: 'QueueBacklog',
      expression,
      forSeconds: 30,
      severity: 'warning',
      summary: {
        en: 'Queue {queue} in vhost {vhost} holds {value} messages',
        zh: '虚拟主机 {vhost} 的队列 {queue} 积压了 {value} 条消息',
      },
      next: LIST_QUEUES,
    })),
    ...reaching(series, deadLetters).map((expression): AlertRule => ({
      name: 'QueueDeadLetters',
      expression,
      forSeconds: 30,
      severity: 'warning',
      summary: {
        en: 'Queue {queue} in vhost {vhost} holds {value} dead letters',
        zh: '虚拟主机 {vhost} 的队列 {queue} 中有 {value} 条死信',
      },
      next: LIST_QUEUES,
    })),
  ];
}

/** Writes one comparison for all queues of a vhost that share a threshold. */
function reaching(series: Series, thresholds: readonly Threshold[]): readonly string[] {
  const groups = new Map<string, Omit<Threshold, 'queue'> & { readonly patterns: string[] }>();
  for (const { vhost, queue, messages } of thresholds) {
    const id = `${messages} ${vhost}`;
    const group = groups.get(id) ?? { vhost, messages, patterns: [] };
    group.patterns.push(queue.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
    groups.set(id, group);
  }
  return [...groups.values()].map(({ vhost, messages, patterns }) => {
    const inVhost = series('rabbitmq_detailed_queue_messages', { vhost }).slice(0, -1);
    return `max by (vhost, queue) (${inVhost},queue=~${promqlText(patterns.join('|'))}}) >= ${messages}`;
  });
}

function resourceAlerts(series: Series): readonly AlertRule[] {
  return [
    {
      name: 'MemoryAlarm',
      expression: `max by (host) (${series('rabbitmq_alarms_memory_used_watermark')}) == 1`,
      forSeconds: 20,
      severity: 'critical',
      summary: {
        en: 'RabbitMQ on {host} is above its memory watermark, and blocks publishers',
        zh: '{host} 上的 RabbitMQ 内存超过水位线，发布者已被阻塞',
      },
      next: 'cli {cluster} --host {host} -- rabbitmq-diagnostics memory_breakdown',
    },
    {
      name: 'DiskAlarm',
      expression: `max by (host) (${series('rabbitmq_alarms_free_disk_space_watermark')}) == 1`,
      forSeconds: 20,
      severity: 'critical',
      summary: {
        en: 'RabbitMQ on {host} is below its limit of free disk space, and blocks publishers',
        zh: '{host} 上的 RabbitMQ 磁盘剩余空间低于下限，发布者已被阻塞',
      },
      next: 'cli {cluster} --host {host} -- rabbitmq-diagnostics status',
    },
  ];
}

function replicationAlerts(series: Series): readonly AlertRule[] {
  const leaderless = series('brokers_rabbitmq_queues_without_leader');
  return [
    {
      name: 'NetworkPartition',
      // A broker that is down is unreachable too, and has an alert of its own.
      expression: `max(${series('brokers_rabbitmq_unreachable_peers')}) > 0 unless on () ${series('up')} == 0`,
      forSeconds: 45,
      severity: 'critical',
      role: 'cause',
      summary: {
        en: 'All brokers run, but some do not reach each other',
        zh: '所有节点都在运行，但部分节点之间无法互通',
      },
      next: 'status',
    },
    {
      name: 'QueueWithoutLeader',
      // A broker that is cut off misses every leader, so the broker that misses the fewest is believed.
      expression:
        `max by (vhost, queue) (${series('brokers_rabbitmq_queue_without_leader')} ` +
        `and on (host) (${leaderless} == scalar(min(${leaderless}))))`,
      forSeconds: 60,
      severity: 'critical',
      role: 'consequence',
      summary: {
        en: 'Queue {queue} in vhost {vhost} has no leader, and takes no messages',
        zh: '虚拟主机 {vhost} 的队列 {queue} 没有 leader，无法接收消息',
      },
      next: 'status',
    },
    {
      name: 'QueueStalled',
      expression: `max by (host, vhost, queue) (${series('brokers_rabbitmq_queue_stalled')})`,
      forSeconds: 60,
      severity: 'critical',
      role: 'consequence',
      summary: {
        en: 'Queue {queue} in vhost {vhost} has a leader on {host}, but commits nothing',
        zh: '虚拟主机 {vhost} 的队列 {queue} 的 leader 在 {host} 上，但无法提交任何消息',
      },
      next: 'logs {host}',
    },
  ];
}
