import { Panel, Series } from '../../core/model/product/metrics';
import { heapPanel } from '../../core/watching/java-heap-metrics';
import { MetricNames } from './names';

/** Lists the dashboard panels of an ensemble. */
export function zooKeeperPanels(series: Series, names: MetricNames): readonly Panel[] {
  const rate = (metric: string): string => `rate(${series(metric)}[1m])`;
  const byHost = (title: string, unit: Panel['unit'], expression: string): Panel => ({
    title,
    unit,
    queries: [{ expression, legend: '{host}' }],
  });
  const meanSeconds = (summary: string): string =>
    `${rate(`${summary}_sum`)} / (${rate(`${summary}_count`)} > 0) / 1000`;
  return [
    {
      title: 'Requests',
      unit: 'per second',
      queries: [
        { expression: `sum(${rate('readlatency_count')})`, legend: 'reads' },
        { expression: `sum(${rate('updatelatency_count')})`, legend: 'writes' },
      ],
    },
    byHost('Mean time of a write', 'seconds', meanSeconds('updatelatency')),
    byHost('Mean time of a flush', 'seconds', meanSeconds('fsynctime')),
    byHost('Waiting requests', 'count', series('outstanding_requests')),
    byHost('Connections', 'count', series('num_alive_connections')),
    byHost('Followers of the leader', 'count', series('synced_followers')),
    {
      title: 'Znodes and watches',
      unit: 'count',
      queries: [
        { expression: `max(${series('znode_count')})`, legend: 'znodes' },
        { expression: `max(${series('ephemerals_count')})`, legend: 'ephemeral znodes' },
        { expression: `sum(${series('watch_count')})`, legend: 'watches' },
      ],
    },
    byHost('Size of the znodes', 'bytes', series('approximate_data_size')),
    heapPanel(series, names.heap),
  ];
}
