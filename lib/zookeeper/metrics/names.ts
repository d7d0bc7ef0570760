import { compareSeries } from '../../core/model/product/series';
import { HeapMetrics } from '../../core/watching/java-heap-metrics';
import { ZooKeeperVersion } from '../version';

/** The names of metrics that differ between the release series. */
export interface MetricNames {
  readonly heap: HeapMetrics;
  readonly counterSuffix: string;
}

/** Whether the series has the metrics provider of 3.10, which uses release 1 of Prometheus's client. */
export function hasCurrentProvider({ line }: ZooKeeperVersion): boolean {
  return compareSeries(line, '3.10') >= 0;
}

/** Returns the names that the metrics provider of `version` uses. */
export function selectMetricNames(version: ZooKeeperVersion): MetricNames {
  return hasCurrentProvider(version)
    ? {
        heap: { usedByPool: 'jvm_memory_pool_used_bytes', limitByArea: 'jvm_memory_max_bytes' },
        counterSuffix: '_total',
      }
    : {
        heap: { usedByPool: 'jvm_memory_pool_bytes_used', limitByArea: 'jvm_memory_bytes_max' },
        counterSuffix: '',
      };
}
