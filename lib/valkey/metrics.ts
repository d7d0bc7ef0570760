import { HostAlias } from '../core/model/host';
import { AlertRule, MetricsEndpoint, Panel, PanelQuery, ProductMetrics, Series } from '../core/model/metrics';
import { EXPORTER_PORTS } from './ports';
import { VALKEY } from './product';

/** Leaves out the series of single commands, and those that a sentinel has only as a server would. */
const KEPT = {
  server: [
    'redis_(up|instance_info|uptime_in_seconds|loading_dump_file|slowlog_length)',
    'redis_(aof|rdb|db|memory|master|connected|connections|keyspace)_.+',
    'redis_(commands_processed|evicted_keys|expired_keys|rejected_connections|errors)_total',
    'redis_(blocked|max)_clients',
  ],
  sentinel: ['redis_up', 'redis_sentinel_.+'],
};

/** Declares the metrics, alerts and panels of a replication. */
export function valkeyMetrics(hosts: readonly HostAlias[]): ProductMetrics {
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
    alerts: (series) => [...serverAlerts(series), ...replicationAlerts(series)],
    panels,
  };
}

function memoryShare(series: Series): string {
  return `100 * ${series('redis_memory_used_bytes')} / (${series('redis_memory_max_bytes')} > 0)`;
}

function primaries(series: Series): string {
  return `count by (host) (${series('redis_instance_info', { role: 'master' })})`;
}

function serverAlerts(series: Series): readonly AlertRule[] {
  const writes = ['aof_last_write', 'aof_last_bgrewrite', 'rdb_last_bgsave'].map(
    (kind) => `${series(`redis_${kind}_status`)} == 0`,
  );
  return [
    {
      name: 'ServiceDown',
      // The exporter's page answers without its server.
      expression:
        `min by (host, service) (${series('redis_up')}) == 0` +
        ` unless on (host) min_over_time(${series('up', { service: '' })}[2m]) == 0`,
      forSeconds: 20,
      severity: 'critical',
      role: 'cause',
      summary: { en: '{service} on {host} is down', zh: '{host} 上的 {service} 已停止服务' },
      next: 'logs {host}',
    },
    {
      name: 'MaxmemoryNear',
      // A cache that evicts is meant to be full.
      expression: `max(${memoryShare(series)} and on (host) ${series('redis_instance_info', { maxmemory_policy: 'noeviction' })}) > 90`,
      forSeconds: 60,
      severity: 'warning',
      summary: {
        en: 'The data takes {value} % of maxmemory, and writes are refused at 100 %',
        zh: '数据已占用 maxmemory 的 {value}%，达到 100% 后将拒绝写入',
      },
      next: 'cli {cluster} -- valkey-cli --bigkeys',
    },
    {
      name: 'DiskWritesFail',
      expression: `min by (host) (${writes.join(' or ')})`,
      forSeconds: 30,
      severity: 'critical',
      summary: { en: 'Valkey on {host} fails to write to its disk', zh: '{host} 上的 Valkey 写入磁盘失败' },
      next: 'logs {host}',
    },
  ];
}

function replicationAlerts(series: Series): readonly AlertRule[] {
  const count = `count(${primaries(series)})`;
  const common = { forSeconds: 45, severity: 'critical', role: 'consequence', next: 'status' } as const;
  return [
    {
      ...common,
      name: 'NoPrimary',
      expression: `count(${series('redis_up', { service: 'server' })}) unless ${count}`,
      summary: { en: 'No server is the primary, so no write is taken', zh: '没有主节点，无法写入' },
    },
    {
      ...common,
      name: 'TwoPrimaries',
      expression: `${count} > 1`,
      summary: {
        en: '{value} servers call themselves the primary',
        zh: '有 {value} 个节点同时认为自己是主节点',
      },
    },
    {
      ...common,
      name: 'SentinelsWithoutQuorum',
      // The answer's text is a label. VictoriaMetrics shows a former one for minutes if only a digit differs.
      expression: `max(last_over_time(${series('redis_sentinel_master_ckquorum_status')}[30s])) == 0`,
      summary: {
        en: 'Too few sentinels reach each other to replace the primary',
        zh: '可互通的哨兵数量不足，无法进行主从切换',
      },
    },
    {
      name: 'ReplicaWithoutLink',
      // Without a primary no replica has a link.
      expression: `max by (host) (${series('redis_master_link_up')}) == 0 and on () ${count}`,
      forSeconds: 60,
      severity: 'warning',
      role: 'consequence',
      summary: {
        en: 'The replica on {host} does not follow the primary',
        zh: '{host} 上的从节点与主节点的复制链路已断开',
      },
      next: 'logs {host}',
    },
  ];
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
      queries: [
        {
          expression: `max by (slave_ip) (${offset} - on (host) group_right () ${series('redis_connected_slave_offset_bytes')})`,
          legend: '{slave_ip}',
        },
      ],
    },
    {
      title: 'Sentinels that each one reaches',
      unit: 'count',
      queries: byHost(series('redis_sentinel_master_ok_sentinels')),
    },
  ];
}
