import { AlertRule, Series } from '../../core/model/metrics';
import { heapAlert, HeapMetrics } from '../../core/watching/java-heap-metrics';

export const HEAP: HeapMetrics = {
  usedByPool: 'jvm_memory_pool_bytes_used',
  limitByArea: 'jvm_memory_bytes_max',
};

/** Lists the alerts of an ensemble of so many `members`. */
export function zooKeeperAlerts(series: Series, members: number): readonly AlertRule[] {
  // Only a leader has this metric.
  const followers = series('synced_followers');
  const commits = series('commit_count');
  const isStuck = `${series('proposal_count')} > ${commits} and changes(${commits}[30s]) == 0 and ${followers}`;
  return [
    {
      name: 'EnsembleWithoutLeader',
      expression: `count(${series('jvm_info')}) unless count(${followers})`,
      forSeconds: 30,
      severity: 'critical',
      summary: {
        en: 'The ensemble has no leader, so it serves no client',
        zh: 'ZooKeeper 集群没有 leader，无法为客户端提供服务',
      },
      next: 'status',
    },
    {
      name: 'FollowersMissing',
      expression: `${members - 1} - max(${followers}) > 0`,
      forSeconds: 60,
      severity: 'warning',
      role: 'consequence',
      summary: {
        en: 'Members do not follow the leader: {value}',
        zh: '{value} 个成员没有跟随 leader',
      },
      next: 'status',
    },
    {
      name: 'RequestsStalled',
      expression: `sum(${series('outstanding_requests')}) > 0 and count(${isStuck})`,
      forSeconds: 20,
      severity: 'critical',
      summary: {
        en: 'The leader commits no write, and requests wait: {value}',
        zh: 'leader 无法提交写入，{value} 个请求正在等待',
      },
      next: 'status',
    },
    heapAlert(series, HEAP),
  ];
}
