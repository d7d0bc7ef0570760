import { AlertRule, Series } from '../core/model/product/metrics';
import { addLabelMatcher, defineMeasurement } from '../core/model/product/promql';
import { byListener, connectionAlerts } from '../core/watching/connection-alerts';
import { selectCurrent } from '../core/watching/current-series';
import { excludeWhileWritable, OUTAGE, wasDown } from '../core/watching/outages';

/** Selects the share of `maxmemory` that each server uses. The buffers of replicas do not count. */
export function memoryShare(series: Series): string {
  const used = series('redis_memory_used_bytes');
  const counted = `(${used} - ${series('redis_mem_not_counted_for_eviction_bytes')} or ${used})`;
  return `100 * ${counted} / (${series('redis_memory_max_bytes')} > 0)`;
}

/** Has one series for each server that calls itself the primary. */
export function primaries(series: Series): string {
  return `count by (host) ${selectCurrent(series, series('redis_instance_info', { role: 'master' }))}`;
}

/** @param leastReplicas the value of `min-replicas-to-write` */
export function valkeyAlerts(series: Series, leastReplicas: number): readonly AlertRule[] {
  const clients = ['connected', 'max'].map((name) => series(`redis_${name}_clients`, { service: 'server' }));
  return [
    ...outageAlerts(series, leastReplicas),
    ...serverAlerts(series),
    ...replicationAlerts(series),
    ...connectionAlerts(byListener(`100 * ${clients.join(' / ')}`, 'service')),
  ];
}

/** A cache that evicts is meant to be full. The `volatile` policies evict only keys that expire. */
function shareWithoutEviction(series: Series): string {
  const withPolicy = (names: string): string =>
    addLabelMatcher(series('redis_instance_info'), 'maxmemory_policy', names);
  const exhausted = `${withPolicy('volatile-.+')} unless on (host) ${series('redis_db_keys_expiring')} > 0`;
  return `${memoryShare(series)} and on (host) (${withPolicy('noeviction')} or (${exhausted}))`;
}

function outageAlerts(series: Series, leastReplicas: number): readonly AlertRule[] {
  const ofPrimary = (expression: string): string => `${expression} and on (host) ${primaries(series)}`;
  const common = { ...OUTAGE, measuredBy: defineMeasurement(primaries(series)) };
  // The kernel may keep the connection of a dead replica for a minute.
  const current = `${series('redis_connected_slave_lag_seconds')} <= 10`;
  // A previous primary that is cut off may still have replicas of its own.
  const inSync = `(max(count by (host) (${current})) or 0 * count(${primaries(series)}))`;
  return [
    {
      ...common,
      name: 'NoPrimary',
      // The replicas know of a primary whose exporter is down.
      expression: `count(${series('up')}) unless on () (${primaries(series)} or ${series('redis_master_link_up')} == 1)`,
      summary: { en: 'no server is the primary', zh: '没有主节点' },
    },
    {
      ...common,
      name: 'TooFewReplicas',
      expression: excludeWhileWritable(series, `${inSync} < ${leastReplicas}`),
      summary: {
        en: `the primary has {value} replicas, and needs ${leastReplicas} to take writes`,
        zh: `主节点只有 {value} 个从节点，至少需要 ${leastReplicas} 个才能写入`,
      },
    },
    {
      ...common,
      name: 'MaxmemoryReached',
      expression: `max(${ofPrimary(shareWithoutEviction(series))}) >= 99`,
      summary: { en: 'the primary has reached maxmemory', zh: '主节点的内存已达到 maxmemory' },
      next: 'cli {cluster} -- valkey-cli --bigkeys',
    },
    {
      ...common,
      name: 'PrimaryDiskFails',
      expression: `count(${ofPrimary(`${series('redis_aof_last_write_status')} == 0`)})`,
      summary: { en: 'the primary cannot write its append-only file', zh: '主节点无法写入 AOF 文件' },
    },
  ];
}

function serverAlerts(series: Series): readonly AlertRule[] {
  const writes = ['aof_last_write', 'aof_last_bgrewrite', 'rdb_last_bgsave'].map(
    (kind) => `${series(`redis_${kind}_status`)} == 0`,
  );
  return [
    {
      name: 'ServiceDown',
      // The exporter responds even while its server is down.
      expression: `min by (host, service) (${series('redis_up')}) == 0 unless on (host) ${wasDown(series)}`,
      forSeconds: 20,
      severity: 'critical',
      role: 'cause',
      summary: { en: '{service} on {host} is down', zh: '{host} 上的 {service} 已停止服务' },
      next: 'status',
    },
    {
      name: 'MaxmemoryNear',
      expression: `max(${shareWithoutEviction(series)}) > 90`,
      measuredBy: defineMeasurement(primaries(series)),
      forSeconds: 60,
      severity: 'warning',
      summary: {
        en: 'The data takes {value} % of maxmemory, and writes are rejected at 100 %',
        zh: '数据已占用 maxmemory 的 {value}%，达到 100% 后将拒绝写入',
      },
      next: 'cli {cluster} -- valkey-cli --bigkeys',
    },
    {
      name: 'DiskWritesFail',
      expression: `min by (host) (${writes.join(' or ')})`,
      measuredBy: defineMeasurement(series('redis_aof_last_write_status'), 'host'),
      forSeconds: 30,
      severity: 'critical',
      role: 'impact',
      summary: { en: 'Valkey on {host} fails to write to its disk', zh: '{host} 上的 Valkey 写入磁盘失败' },
      next: 'logs {host}',
    },
  ];
}

function replicationAlerts(series: Series): readonly AlertRule[] {
  const count = `count(${primaries(series)})`;
  const common = { forSeconds: 45, severity: 'critical', role: 'impact', next: 'status' } as const;
  // The answer's text is a label. VictoriaMetrics shows a previous one for minutes if only a digit differs.
  const quorum = `max(last_over_time(${series('redis_sentinel_master_ckquorum_status')}[30s]))`;
  const link = selectCurrent(series, series('redis_master_link_up'));
  const discarded = `max by (host) (${series('brokers_discarded_writes')})`;
  return [
    {
      ...common,
      name: 'TwoPrimaries',
      expression: `${count} > 1`,
      measuredBy: defineMeasurement(count),
      summary: {
        en: '{value} servers claim to be the primary',
        zh: '有 {value} 个节点同时认为自己是主节点',
      },
    },
    {
      ...common,
      name: 'SentinelsWithoutQuorum',
      expression: `${quorum} == 0`,
      measuredBy: defineMeasurement(quorum),
      summary: {
        en: 'Too few sentinels reach each other to replace the primary',
        zh: '可互通的哨兵数量不足，无法进行主从切换',
      },
    },
    {
      name: 'WritesDiscarded',
      expression: `${discarded} > 0`,
      measuredBy: defineMeasurement(discarded, 'host'),
      forSeconds: 0,
      severity: 'critical',
      summary: {
        en: 'A failover discarded writes that only {host} had: about {value}',
        zh: '主从切换丢弃了约 {value} 次仅存在于 {host} 的写入',
      },
      next: 'status',
    },
    {
      name: 'ReplicaWithoutLink',
      // Without a primary no replica has a link.
      expression: `max by (host) (${link}) == 0 and on () ${count}`,
      measuredBy: defineMeasurement(`${link} == 1 or ${primaries(series)}`, 'host'),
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
