import { HostAlias } from '../core/model/hosts/host';
import { MetricsEndpoint, Panel, PanelQuery, ProductMetrics, Series } from '../core/model/product/metrics';
import { memoryShare, primaries, valkeyAlerts } from './alerts';
import { EXPORTER_PORTS } from './ports';
import { VALKEY } from './product';

/** Leaves out the series of single commands, and those that a sentinel has only as a server would. */
const KEPT = {
  server: [
    'redis_(up|instance_info|uptime_in_seconds|loading_dump_file|slowlog_length)',
    'redis_(aof|rdb|db|memory|master|connected|connections|keyspace)_.+',
    'redis_(commands_processed|evicted_keys|expired_keys|rejected_connections|errors)_total',
    'redis_(blocked|max)_clients',
    'redis_mem_not_counted_for_eviction_bytes',
  ],
  sentinel: ['redis_up', 'redis_sentinel_.+'],
};

/** Declares the metrics, alerts and panels of a replication. */
export function valkeyMetrics(hosts: readonly HostAlias[], minReplicas: number): ProductMetrics {
  const endpoints = (['server', 'sentinel'] as const).flatMap((service) =>
    hosts.map((host): MetricsEndpoint => ({
      name: service,
      host,
      service,
      port: EXPORTER_PORTS[service],
      keep: KEPT[service],
    })),
  );
  return {
    product: VALKEY.kind,
    endpoints,
    alerts: (series) => valkeyAlerts(series, minReplicas),
    panels,
  };
}

/** The primary knows its replicas by their addresses, which the scrape targets map to host names. */
function replicaLag(series: Series, offset: string): string {
  const lag = `${offset} - on (host) group_right () ${series('redis_connected_slave_offset_bytes')}`;
  const targets = `label_replace(${series('up')}, "slave_ip", "$1", "instance", "(.+):.*")`;
  return `max by (slave_ip) (${lag}) * on (slave_ip) group_left (host) group by (slave_ip, host) (${targets})`;
}

function panels(series: Series): readonly Panel[] {
  const byHost = (expression: string): readonly PanelQuery[] => [
    { expression: `sum by (host) (${expression})`, legend: '{host}' },
  ];
  const rate = (legend: string, metric: string): PanelQuery => ({
    expression: `sum(rate(${series(`redis_${metric}_total`)}[1m]))`,
    legend,
  });
  const offset = series('redis_master_repl_offset');
  return [
    {
      title: 'Commands',
      unit: 'per second',
      queries: byHost(`rate(${series('redis_commands_processed_total')}[1m])`),
    },
    { title: 'Clients', unit: 'count', queries: byHost(series('redis_connected_clients')) },
    { title: 'Keys', unit: 'count', queries: byHost(series('redis_db_keys')) },
    {
      title: 'Share of maxmemory',
      unit: 'percent',
      queries: byHost(`${memoryShare(series)} or 0 * ${series('redis_memory_max_bytes')}`),
    },
    {
      title: 'Look-ups and removals',
      unit: 'per second',
      queries: [
        rate('hits', 'keyspace_hits'),
        rate('misses', 'keyspace_misses'),
        rate('expired', 'expired_keys'),
        rate('evicted', 'evicted_keys'),
      ],
    },
    {
      title: 'Is the primary',
      unit: 'count',
      queries: [
        { expression: `${primaries(series)} or 0 * max by (host) (${series('redis_up')})`, legend: '{host}' },
      ],
    },
    {
      title: 'Lag of replicas',
      unit: 'bytes',
      queries: byHost(replicaLag(series, offset)),
    },
    {
      title: 'Sentinels that each one reaches',
      unit: 'count',
      queries: byHost(series('redis_sentinel_master_ok_sentinels')),
    },
  ];
}
