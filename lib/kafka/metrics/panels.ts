import { ClusterFigures, Panel, Series } from '../../core/model/product/metrics';
import { heapPanel } from '../../core/watching/java-heap-metrics';
import { consumerLag, HEAP, offlinePartitions } from './alerts';

/** Declares the overview's figures. Brokers count only the bytes that consumers fetch. */
export function kafkaFigures(series: Series): ClusterFigures {
  return {
    incoming: `sum(rate(${series('kafka_server_messages_in_total')}[1m]))`,
    backlog: `sum(${consumerLag(series)})`,
  };
}

/** Lists the dashboard panels of a cluster. */
export function kafkaPanels(series: Series): readonly Panel[] {
  const rate = (metric: string): string => `rate(${series(metric)}[1m])`;
  const byHost = (title: string, unit: Panel['unit'], expression: string): Panel => ({
    title,
    unit,
    queries: [{ expression, legend: '{host}' }],
  });
  return [
    byHost('Messages in', 'per second', rate('kafka_server_messages_in_total')),
    {
      title: 'Client traffic',
      unit: 'bytes per second',
      queries: [
        { expression: `sum(${rate('kafka_server_bytes_in_total')})`, legend: 'in' },
        { expression: `sum(${rate('kafka_server_bytes_out_total')})`, legend: 'out' },
      ],
    },
    {
      title: 'Largest consumer lags',
      unit: 'count',
      queries: [{ expression: `topk(10, ${consumerLag(series)})`, legend: '{consumer_group} on {topic}' }],
    },
    byHost(
      'Time to produce, 99th percentile',
      'seconds',
      `${series('kafka_network_produce_p99_milliseconds')} / 1000`,
    ),
    {
      title: 'Partitions at risk',
      unit: 'count',
      queries: [
        { expression: offlinePartitions(series), legend: 'without a leader' },
        { expression: `sum(${series('kafka_server_under_min_isr_partitions')})`, legend: 'stalled' },
        {
          expression: `sum(${series('kafka_server_under_replicated_partitions')})`,
          legend: 'under-replicated',
        },
      ],
    },
    byHost('Partitions led', 'count', series('kafka_server_leader_partitions')),
    byHost('Active controller', 'count', series('kafka_controller_active')),
    heapPanel(series, HEAP),
  ];
}
