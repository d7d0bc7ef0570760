import { AlertRule, Series } from '../../core/model/product/metrics';
import { defineMeasurement } from '../../core/model/product/promql';
import { majorityOf, OUTAGE, servers, tooFewServers } from '../../core/watching/outages';
import { plannedStops } from '../../core/watching/planned-stops';
import { RABBITMQ } from '../product';

/**
 * Declares the alerts for the brokers of a group, and for the replication between them.
 * @param isCluster false where the brokers are independent
 */
export function brokerAlerts(series: Series, hosts: number, isCluster: boolean): readonly AlertRule[] {
  const majority = majorityOf(series, RABBITMQ.kind);
  return [
    tooFewServers(series, RABBITMQ.kind, isCluster ? majority : 1, hosts),
    ...resourceAlerts(series, isCluster),
    ...(isCluster ? partitionAlerts(series, majority) : []),
    ...replicationAlerts(series),
  ];
}

function resourceAlerts(series: Series, isCluster: boolean): readonly AlertRule[] {
  const alarm = (kind: string): Pick<AlertRule, 'expression' | 'measuredBy'> => {
    const raised = series(`rabbitmq_alarms_${kind}_watermark`);
    return { expression: `max by (host) (${raised}) == 1`, measuredBy: defineMeasurement(raised, 'host') };
  };
  // The alarm of a standby blocks nobody.
  const common = { ...OUTAGE, role: isCluster ? OUTAGE.role : 'impact' } as const;
  return [
    {
      ...common,
      ...alarm('memory_used'),
      name: 'MemoryAlarm',
      summary: {
        en: 'RabbitMQ on {host} is above its memory watermark and is blocking publishers',
        zh: '{host} 上的 RabbitMQ 内存超过水位线，发布者已被阻塞',
      },
      next: 'cli {cluster} --host {host} -- rabbitmq-diagnostics memory_breakdown',
    },
    {
      ...common,
      ...alarm('free_disk_space'),
      name: 'DiskAlarm',
      summary: {
        en: 'RabbitMQ on {host} is below its free disk space limit and is blocking publishers',
        zh: '{host} 上的 RabbitMQ 磁盘剩余空间低于下限，发布者已被阻塞',
      },
      next: 'cli {cluster} --host {host} -- rabbitmq-diagnostics status',
    },
  ];
}

function partitionAlerts(series: Series, majority: string): readonly AlertRule[] {
  const [unreachable, connected] = ['unreachable_peers', 'connected_nodes'].map((name) =>
    series(`brokers_rabbitmq_${name}`),
  ) as [string, string];
  const silent = `${series('up')} == 0`;
  return [
    {
      ...OUTAGE,
      name: 'NoMajority',
      // Brokers that are down have an alert of their own.
      expression: `max(${connected}) < ${majority} and sum(${servers(series, RABBITMQ.kind)}) >= ${majority}`,
      measuredBy: defineMeasurement(`max(${connected}) >= ${majority}`),
      summary: {
        en: 'no broker is connected to a majority of the cluster',
        zh: '没有任何节点能连通集群的多数节点',
      },
    },
    {
      name: 'NetworkPartition',
      // A broker that is down is unreachable too.
      expression: `max(${unreachable}) > 0 unless on () (${silent} or ${plannedStops(series)})`,
      measuredBy: defineMeasurement(`max(${unreachable}) == 0`),
      forSeconds: 45,
      severity: 'critical',
      role: 'cause',
      summary: {
        en: 'All brokers are running, but some cannot reach each other',
        zh: '所有节点都在运行，但部分节点之间无法互通',
      },
      next: 'status',
    },
  ];
}

function replicationAlerts(series: Series): readonly AlertRule[] {
  const leaderless = series('brokers_rabbitmq_queues_without_leader');
  const common = { forSeconds: 60, severity: 'critical', role: 'impact' } as const;
  return [
    {
      ...common,
      name: 'QueueWithoutLeader',
      // A broker that is cut off sees no leader at all, so trust the broker that reports the fewest missing
      // leaders.
      expression:
        `max by (vhost, queue) (${series('brokers_rabbitmq_queue_without_leader')} ` +
        `and on (host) (${leaderless} == scalar(min(${leaderless}))))`,
      measuredBy: defineMeasurement(leaderless),
      summary: {
        en: 'Queue {queue} in vhost {vhost} has no leader and accepts no messages',
        zh: '虚拟主机 {vhost} 的队列 {queue} 没有 leader，无法接收消息',
      },
      next: 'status',
    },
    {
      ...common,
      name: 'QueueStalled',
      expression: `max by (host, vhost, queue) (${series('brokers_rabbitmq_queue_stalled')})`,
      measuredBy: defineMeasurement(series('brokers_rabbitmq_queues_stalled'), 'host'),
      summary: {
        en: 'Queue {queue} in vhost {vhost} has a leader on {host}, but commits nothing',
        zh: '虚拟主机 {vhost} 的队列 {queue} 的 leader 在 {host} 上，但无法提交任何消息',
      },
      next: 'logs {host}',
    },
  ];
}
