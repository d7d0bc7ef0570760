import { AlertRule, Series } from '../../core/model/product/metrics';
import { defineMeasurement } from '../../core/model/product/promql';
import { NODE_EXPORTER } from '../../core/watching/exporters';
import { declareWritesAlert, wasDown } from '../../core/watching/outages';

const DAY_SECONDS = 86_400;

/** Has one series for each host, which is 1 while any of its targets answers. */
export function hostsUp(series: Series): string {
  return `max by (host) (${series('up')})`;
}

/** Selects the targets that do not answer. A standby has no metrics, and gets two minutes to take over. */
export function silentServices(series: Series): string {
  return `${series('up')} == 0 unless on (host, service) max_over_time(${series('brokers_service_standby')}[2m])`;
}

/** Selects the services that do not run, or whose metrics do not answer. Only a node exporter has no name. */
export function downServices(series: Series): string {
  const targets = `${silentServices(series)} unless (${selectStartingExporters(series)})`;
  const silent = `label_replace(${targets}, "service", "${NODE_EXPORTER}", "service", "")`;
  return `min by (host, service) (${silent} or ${series('brokers_service_running')} == 0)`;
}

/** A new host starts its node exporter after its services, so it gets five minutes for the first answer. */
function selectStartingExporters(series: Series): string {
  const exporters = series('up', { service: '' });
  return `max_over_time(${exporters}[5m]) == 0 unless ${exporters} offset 5m`;
}

/** Lists the alerts that every watched host has. */
export function commonAlerts(series: Series): readonly AlertRule[] {
  return [
    ...availabilityAlerts(series),
    declareWritesAlert(series),
    ...resourceAlerts(series),
    ...backupAlerts(series),
  ];
}

function availabilityAlerts(series: Series): readonly AlertRule[] {
  const exporter = `label_replace(${series('up', { service: '' })}, "service", "${NODE_EXPORTER}", "", "")`;
  const running = `(${series('brokers_service_running')} or ${exporter}) == 1`;
  const starts = series('brokers_service_unplanned_starts_total');
  return [
    {
      name: 'HostDown',
      expression: `${hostsUp(series)} == 0`,
      // The alert lasts until the services have started too, or `ServiceDown` takes over.
      measuredBy: defineMeasurement(
        `${hostsUp(series)} unless on (host) (${downServices(series)} and on (host) ${wasDown(series)})`,
        'host',
      ),
      forSeconds: 20,
      severity: 'critical',
      role: 'cause',
      summary: { en: '{host} does not answer', zh: '{host} 没有响应' },
      next: 'status',
    },
    {
      name: 'ServiceDown',
      expression: `${downServices(series)} unless on (host) ${wasDown(series)}`,
      measuredBy: defineMeasurement(
        `${running} unless on (host, service) ${downServices(series)}`,
        'host',
        'service',
      ),
      forSeconds: 20,
      severity: 'critical',
      role: 'cause',
      summary: { en: '{service} on {host} is down', zh: '{host} 上的 {service} 已停止服务' },
      next: 'status',
    },
    {
      name: 'RestartLoop',
      expression: `max by (host, service) (round(increase(${starts}[20m]))) >= 3`,
      measuredBy: defineMeasurement(starts, 'host', 'service'),
      forSeconds: 0,
      severity: 'critical',
      role: 'cause',
      summary: {
        en: '{service} on {host} has restarted {value} times in 20 minutes',
        zh: '{host} 上的 {service} 在 20 分钟内重启了 {value} 次',
      },
      next: 'logs {host}',
    },
    {
      name: 'NoSpareCopy',
      // The safety check runs only every two minutes, so an alert that began during an outage would outlast
      // its inhibition, and be sent after the recovery.
      expression: `count(${series('brokers_may_stop')} == 0) unless on () ${downServices(series)}`,
      forSeconds: 300,
      severity: 'warning',
      role: 'consequence',
      summary: {
        en: 'A replica is missing, so the next failure of a host may cause data loss or an outage',
        zh: '缺少副本，再有一台主机故障就可能丢失数据或中断服务',
      },
      next: 'status',
    },
  ];
}

/** Selects the free percentage of the disks that are nearly full or filling up, with the label `disk`. */
function selectFillingDisks(series: Series, disk: 'data' | 'system'): string {
  const prefix = disk === 'data' ? 'brokers_disk' : 'brokers_system_disk';
  const [free, used] = [series(`${prefix}_free_bytes`), series(`${prefix}_used_bytes`)];
  const percent = `100 * ${free} / (${free} + ${used})`;
  // A young cluster grows until its retention sets in, so a trend counts only on a half-full disk.
  const filling = `${percent} < 5 or (${percent} < 50 and predict_linear(${free}[1h], ${DAY_SECONDS}) < 0)`;
  return `label_replace(${filling}, "disk", "${disk}", "", "")`;
}

function resourceAlerts(series: Series): readonly AlertRule[] {
  const free = series('brokers_disk_free_bytes');
  const files = `100 * ${series('brokers_open_files')} / ${series('brokers_open_files_limit')}`;
  const expiry = series('brokers_certificate_expiry_timestamp_seconds');
  return [
    {
      name: 'OpenFilesNearLimit',
      expression: `max by (host, service) (${files}) >= 80`,
      measuredBy: defineMeasurement(files, 'host', 'service'),
      forSeconds: 60,
      severity: 'warning',
      summary: {
        en: '{service} on {host} uses {value} % of its open file limit, which connections count against',
        zh: '{host} 上的 {service} 已使用文件描述符上限的 {value}%，每个连接都会占用一个',
      },
      next: 'status',
    },
    {
      name: 'MemoryLow',
      expression:
        `max by (host) (100 * ${series('brokers_memory_used_bytes')} / ${series('brokers_memory_limit_bytes')} > 95` +
        ` or 100 - 100 * ${series('node_memory_MemAvailable_bytes')} / ${series('node_memory_MemTotal_bytes')} > 95)`,
      measuredBy: defineMeasurement(
        `${series('brokers_memory_used_bytes')} unless on (host) ${downServices(series)}`,
        'host',
      ),
      forSeconds: 120,
      severity: 'warning',
      summary: { en: '{host} uses {value} % of its memory', zh: '{host} 已使用 {value}% 的内存' },
      next: 'status',
    },
    {
      name: 'DiskFillsSoon',
      expression:
        `min by (host, disk) (${selectFillingDisks(series, 'system')} or (${selectFillingDisks(series, 'data')}` +
        ` unless on (host, service) ${series('brokers_data_on_system_disk')} == 1))`,
      measuredBy: defineMeasurement(`${free} unless on (host) ${downServices(series)}`, 'host'),
      forSeconds: 120,
      severity: 'warning',
      summary: {
        en: 'The {disk} disk of {host} has {value} % free, and may be full within a day',
        zh: '{host} 的磁盘（{disk}）剩余 {value}%，可能在一天内写满',
      },
      next: 'status',
    },
    {
      name: 'CertificateExpires',
      expression: `min by (option) ((${expiry} - time()) / ${DAY_SECONDS}) < 14`,
      forSeconds: 60,
      severity: 'warning',
      summary: {
        en: 'The certificate of {option} expires in {value} days',
        zh: '{option} 的证书将在 {value} 天后过期',
      },
      next: 'certificates --help',
    },
  ];
}

function backupAlerts(series: Series): readonly AlertRule[] {
  const backup = (time: string): string => `max(${series(`brokers_backup_${time}_timestamp_seconds`)})`;
  const firing = series('ALERTS', { alertname: 'BackupLongOverdue', alertstate: 'firing' });
  return [
    {
      name: 'BackupMissing',
      expression: `${backup('failure')} > ${backup('newest')} or ${backup('overdue')} < time()`,
      measuredBy: defineMeasurement(backup('newest')),
      // The alert waits, because another host retries the backup within minutes.
      forSeconds: 600,
      severity: 'warning',
      summary: { en: 'The last backup has failed, or is overdue', zh: '最近一次备份失败或已逾期' },
      next: 'status',
    },
    {
      name: 'BackupLongOverdue',
      // A restarted host that cannot read the repository knows of no backup, and counts from its start.
      expression: `${backup('overdue')} < time() - ${DAY_SECONDS} or (${backup('newest')} == 0 and on () ${firing})`,
      measuredBy: defineMeasurement(backup('newest')),
      forSeconds: 600,
      severity: 'critical',
      summary: { en: 'The backup is more than a day overdue', zh: '备份已逾期超过一天' },
      next: 'status',
    },
  ];
}
