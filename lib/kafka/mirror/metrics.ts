/** The figures, alerts and panels of a mirror, from the results of its check. */
import { ProductMetrics } from '../../core/model/product/metrics';
import { defineMeasurement } from '../../core/model/product/promql';

export const MIRROR_METRICS: Pick<ProductMetrics, 'alerts' | 'panels' | 'figures'> = {
  figures: (series) => ({ backlog: `max(${series('brokers_kafka_mirror_remaining_records')})` }),
  alerts: (series) => {
    const [failing, warnings] = [
      series('brokers_kafka_mirror_failing'),
      series('brokers_kafka_mirror_warnings'),
    ];
    return [
      {
        name: 'MirrorFailing',
        expression: `max(${failing}) == 1`,
        measuredBy: defineMeasurement(failing),
        forSeconds: 120,
        severity: 'critical',
        role: 'impact',
        summary: {
          en: 'The mirror does not copy, so the target falls behind',
          zh: '镜像已停止复制，目标集群正在落后',
        },
        next: 'status',
      },
      {
        name: 'MirrorIncomplete',
        expression: `max(${warnings}) > 0`,
        measuredBy: defineMeasurement(warnings),
        forSeconds: 600,
        severity: 'warning',
        summary: {
          en: 'Topics or consumer groups that differ between source and target: {value}',
          zh: '源集群与目标集群之间有 {value} 个主题或消费组不一致',
        },
        next: 'status',
      },
    ];
  },
  panels: (series) => [
    {
      title: 'Records to copy',
      unit: 'count',
      queries: [
        { expression: `max(${series('brokers_kafka_mirror_remaining_records')})`, legend: 'records' },
      ],
    },
  ],
};
