import { AlertRule, Series } from '../../core/model/metrics';

const DAY_SECONDS = 86_400;

/** Lists the alerts that every watched host has. */
export function commonAlerts(series: Series): readonly AlertRule[] {
  const host = series('up', { service: '' });
  const [free, used] = [series('brokers_disk_free_bytes'), series('brokers_disk_used_bytes')];
  const freeShare = `${free} / (${free} + ${used})`;
  const expiry = series('brokers_certificate_expiry_timestamp_seconds');
  const backup = (time: string): string => `max(${series(`brokers_backup_${time}_timestamp_seconds`)})`;
  // A standby has no page, and gets two minutes to take over.
  const silent = `${series('up')} == 0 unless on (host, service) max_over_time(${series('brokers_service_standby')}[2m])`;
  return [
    {
      name: 'HostDown',
      expression: `max by (host) (${host}) == 0`,
      forSeconds: 20,
      severity: 'critical',
      role: 'cause',
      summary: { en: '{host} does not answer', zh: '{host} 没有响应' },
      next: 'status',
    },
    {
      name: 'ServiceDown',
      // The services of a host that comes back get two minutes to start.
      expression:
        `min by (host, service) ((${silent}) or ${series('brokers_service_running')} == 0)` +
        ` unless on (host) min_over_time(${host}[2m]) == 0`,
      forSeconds: 20,
      severity: 'critical',
      role: 'cause',
      summary: { en: '{service} on {host} is down', zh: '{host} 上的 {service} 已停止服务' },
      next: 'logs {host}',
    },
    {
      name: 'RestartLoop',
      expression: `max by (host, service) (round(increase(${series('brokers_service_unplanned_starts_total')}[10m]))) >= 3`,
      forSeconds: 0,
      severity: 'critical',
      role: 'cause',
      summary: {
        en: '{service} on {host} has restarted {value} times in ten minutes',
        zh: '{host} 上的 {service} 十分钟内重启了 {value} 次',
      },
      next: 'logs {host}',
    },
    {
      name: 'NoSpareCopy',
      // The time counts from the end of a roll-out.
      expression: `count(${series('brokers_may_stop')} == 0) unless max(${series('brokers_at_work')}) == 1`,
      forSeconds: 300,
      severity: 'warning',
      role: 'consequence',
      summary: {
        en: 'A copy is missing, so the next failure of a host may cost data or service',
        zh: '缺少副本，再有一台主机故障就可能丢失数据或中断服务',
      },
      next: 'status',
    },
    {
      name: 'MemoryLow',
      expression:
        `max by (host) (100 * ${series('brokers_memory_used_bytes')} / ${series('brokers_memory_limit_bytes')} > 95` +
        ` or 100 - 100 * ${series('node_memory_MemAvailable_bytes')} / ${series('node_memory_MemTotal_bytes')} > 95)`,
      forSeconds: 120,
      severity: 'warning',
      summary: { en: '{host} uses {value} % of its memory', zh: '{host} 已使用 {value}% 的内存' },
      next: 'status',
    },
    {
      name: 'DiskFillsSoon',
      // A young cluster grows until its retention sets in, so a trend counts only on a half-full disk.
      expression:
        `min by (host) (100 * ${freeShare} < 5` +
        ` or (100 * ${freeShare} < 50 and predict_linear(${free}[1h], ${DAY_SECONDS}) < 0))`,
      forSeconds: 120,
      severity: 'warning',
      summary: {
        en: 'The disk of {host} has {value} % free, and may be full within a day',
        zh: '{host} 的磁盘剩余 {value}%，可能在一天内写满',
      },
      next: 'status',
    },
    {
      name: 'CertificateExpires',
      expression: `min by (option) ((${expiry} - time()) / ${DAY_SECONDS}) < 14`,
      forSeconds: 60,
      severity: 'warning',
      summary: {
        en: 'The certificate of {option} ends in {value} days',
        zh: '{option} 的证书将在 {value} 天后过期',
      },
      next: 'certificates --help',
    },
    {
      name: 'BackupMissing',
      expression: `${backup('failure')} > ${backup('newest')} or ${backup('overdue')} < time()`,
      // Another host tries within minutes.
      forSeconds: 600,
      severity: 'warning',
      summary: { en: 'The last backup has failed, or is overdue', zh: '最近一次备份失败或已逾期' },
      next: 'status',
    },
  ];
}
