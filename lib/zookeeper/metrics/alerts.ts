import { AlertRule, Series } from '../../core/model/product/metrics';
import { defineMeasurement } from '../../core/model/product/promql';
import { selectCurrent } from '../../core/watching/current-series';
import { heapAlert } from '../../core/watching/java-heap-metrics';
import { OUTAGE } from '../../core/watching/outages';
import { MetricNames } from './names';

/** Lists the alerts of an ensemble of so many `members`. */
export function zooKeeperAlerts(series: Series, names: MetricNames, members: number): readonly AlertRule[] {
  const counter = (name: string): string => series(name + names.counterSuffix);
  // Only a leader has this metric.
  const followers = selectCurrent(series, series('synced_followers'));
  const commits = counter('commit_count');
  const proposals = counter('proposal_count');
  const isStuck = `${proposals} > ${commits} and changes(${commits}[30s]) == 0 and ${followers}`;
  const measuredBy = defineMeasurement(followers);
  const rejected = counter('connection_rejected');
  return [
    {
      ...OUTAGE,
      name: 'EnsembleWithoutLeader',
      expression: `count(${series('up')}) unless count(${followers})`,
      measuredBy,
      summary: { en: 'the ensemble has no leader', zh: 'ZooKeeper 集群没有 leader' },
    },
    {
      name: 'FollowersMissing',
      expression: `${members - 1} - max(${followers}) > 0`,
      measuredBy,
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
      ...OUTAGE,
      name: 'RequestsStalled',
      expression: `sum(${series('outstanding_requests')}) > 0 and count(${isStuck})`,
      measuredBy,
      summary: {
        en: 'the leader commits no write, and {value} requests wait',
        zh: 'leader 无法提交写入，{value} 个请求正在等待',
      },
    },
    {
      name: 'ConnectionsRejected',
      expression: `round(max by (host) (increase(${rejected}[2m]))) > 0`,
      measuredBy: defineMeasurement(rejected, 'host'),
      forSeconds: 0,
      severity: 'warning',
      summary: {
        en: '{host} has rejected {value} connections in two minutes, since a limit was reached',
        zh: '{host} 因达到连接数上限，在两分钟内拒绝了 {value} 个连接',
      },
      next: 'logs {host}',
    },
    heapAlert(series, names.heap),
  ];
}
