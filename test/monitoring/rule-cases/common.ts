import { ZooKeeperEnsemble } from '../../../lib';
import { RuleCases } from './rule-cases';

const HOST = 'up{host="a-1"}';
const PAGE = 'up{host="a-1",service="server"}';
const of = (metric: string): string => `brokers_${metric}{host="a-1",service="server"}`;
const [RUNS, FREE, USED] = [of('service_running'), of('disk_free_bytes'), of('disk_used_bytes')];
const [SYSTEM_FREE, SYSTEM_USED] = [of('system_disk_free_bytes'), of('system_disk_used_bytes')];
const ONE_DISK = of('data_on_system_disk');
const STARTS = of('service_unplanned_starts_total');
const EXPIRY = 'brokers_certificate_expiry_timestamp_seconds{host="a-1",option="tls"}';
const backup = (time: string): string => of(`backup_${time}_timestamp_seconds`);
const [NEWEST, FAILURE, OVERDUE] = [backup('newest'), backup('failure'), backup('overdue')];
const AVAILABLE = 'node_memory_MemAvailable_bytes{host="a-1"}';
const STOP_ENDS = 'brokers_planned_stop_end_seconds{host="a-2",stopped="a-1",reason="restart"}';
/** The other host's clock, and a planned stop of the first host that has not expired. */
const PLANNED = { 'node_time_seconds{host="a-2"}': '0+10x120', [STOP_ENDS]: 1300 };
const writes = (host: number): string => `brokers_takes_writes{host="a-${host}"}`;
const OTHER_OUTAGE = 'brokers_alert_condition{alert="NoPrimary",role="outage"}';
const UP = { [HOST]: 1, [PAGE]: 1, [RUNS]: 1 };

export const CASES: RuleCases = {
  declare: (stack, platform) => new ZooKeeperEnsemble(stack, 'common', { platform }),
  cases: {
    HostDown: [
      { healthy: { ...UP, [PAGE]: 0 }, faulty: { [HOST]: 0 } },
      // A planned stop silences its host until it expires, and no other host.
      { healthy: { ...PLANNED, [HOST]: 0 }, faulty: { [STOP_ENDS]: 1100 } },
      { healthy: { ...PLANNED, [HOST]: 0 }, faulty: { 'up{host="a-3"}': 0 } },
      // A host that was down before the stop has not recovered.
      { healthy: { ...PLANNED, [HOST]: 0 }, faulty: { [STOP_ENDS]: '_x60 1300x60' } },
      // A single failed scrape does not fire the alert.
      { healthy: { [HOST]: '1x119 0' }, faulty: { [HOST]: '1x117 0 0 0' } },
    ],
    WritesFail: [
      { healthy: { [writes(1)]: 0, [writes(2)]: 1 }, faulty: { [writes(2)]: 0 } },
      // Another alert names the cause.
      { healthy: { [writes(1)]: 0, [OTHER_OUTAGE]: 1 }, faulty: { [OTHER_OUTAGE]: undefined } },
    ],
    ServiceDown: [
      { healthy: UP, faulty: { [PAGE]: 0 } },
      { healthy: UP, faulty: { [RUNS]: 0 } },
      { healthy: UP, faulty: { [PAGE]: 0, [RUNS]: 0 } },
      { healthy: { ...UP, ...PLANNED, [RUNS]: 0 }, faulty: { [STOP_ENDS]: 1100 } },
      // The node exporter of a new host has five minutes to respond for the first time.
      { healthy: { [HOST]: '_x100 0x19', [PAGE]: 1 }, faulty: { [HOST]: '_x80 0x39' } },
      { healthy: { [HOST]: '_x100 0x19', [PAGE]: 1 }, faulty: { [HOST]: '_x100 1 0x18' } },
      // A host that is down has its own alert. When it is back, its services have a grace period.
      { healthy: { [HOST]: 0, [PAGE]: 0 }, faulty: { [HOST]: 1 } },
      { healthy: { [HOST]: '0x112 1x7', [PAGE]: 0 }, faulty: { [HOST]: '0x100 1x19' } },
    ],
    RestartLoop: [
      { healthy: { [STARTS]: 0 }, faulty: { [STARTS]: '0+1x120' } },
      { healthy: { [STARTS]: '5x100 6 7x18' }, faulty: { [STARTS]: '5x100 6 7 8x17' } },
    ],
    OpenFilesNearLimit: {
      healthy: { [of('open_files')]: 790, [of('open_files_limit')]: 1000 },
      faulty: { [of('open_files')]: 800 },
    },
    NoSpareCopy: [
      { healthy: { [of('may_stop')]: 1 }, faulty: { [of('may_stop')]: 0 } },
      { healthy: { [of('may_stop')]: '1x100 0x19' }, faulty: { [of('may_stop')]: 0 } },
      { healthy: { [of('may_stop')]: 0, ...PLANNED }, faulty: { [STOP_ENDS]: 800 } },
      // The five minutes begin when a host or a service that was down is back.
      { healthy: { [of('may_stop')]: 0, [HOST]: '1 0x99 1x19' }, faulty: { [HOST]: '1 0x79 1x39' } },
      { healthy: { [of('may_stop')]: 0, [RUNS]: '0x100 1x19' }, faulty: { [RUNS]: '0x80 1x39' } },
    ],
    MemoryLow: [
      {
        healthy: { [of('memory_used_bytes')]: 900, [of('memory_limit_bytes')]: 1000 },
        faulty: { [of('memory_used_bytes')]: 960 },
      },
      {
        healthy: { [AVAILABLE]: 100, 'node_memory_MemTotal_bytes{host="a-1"}': 1000 },
        faulty: { [AVAILABLE]: 40 },
      },
    ],
    DiskFillsSoon: [
      {
        healthy: { [FREE]: 100, [USED]: 1, [SYSTEM_FREE]: 100, [SYSTEM_USED]: 90 },
        faulty: { [SYSTEM_USED]: 2000 },
      },
      {
        healthy: { [SYSTEM_FREE]: '40000-1x120', [SYSTEM_USED]: 60_000 },
        faulty: { [SYSTEM_FREE]: '40000-10x120' },
      },
      // A single disk is reported once, as the system disk.
      { healthy: { [FREE]: 100, [USED]: 2000, [ONE_DISK]: 1 }, faulty: { [ONE_DISK]: 0 } },
      { healthy: { [FREE]: 100, [USED]: 90 }, faulty: { [USED]: 2000 } },
      { healthy: { [FREE]: '40000-1x120', [USED]: 60_000 }, faulty: { [FREE]: '40000-10x120' } },
      { healthy: { [FREE]: '40000-10x120', [USED]: 1000 }, faulty: { [USED]: 60_000 } },
    ],
    CertificateExpires: { healthy: { [EXPIRY]: 15 * 86_400 }, faulty: { [EXPIRY]: 13 * 86_400 } },
    BackupMissing: [
      { healthy: { [NEWEST]: 200, [FAILURE]: 100, [OVERDUE]: 86_400 }, faulty: { [FAILURE]: 300 } },
      { healthy: { [NEWEST]: 0, [FAILURE]: 0, [OVERDUE]: 86_400 }, faulty: { [OVERDUE]: 1 } },
    ],
    BackupLongOverdue: [
      // The rule is evaluated at 1200 s, so these are 23 and 25 hours overdue.
      { healthy: { [NEWEST]: -200_000, [OVERDUE]: -81_600 }, faulty: { [OVERDUE]: -88_800 } },
      // A restart forgets the backups, and ends no alert. Only a new backup does.
      {
        healthy: { [NEWEST]: '-200000x79 0x9 900x30', [OVERDUE]: '-90000x79 4400x40' },
        faulty: { [NEWEST]: '-200000x79 0x40' },
      },
      // Without an earlier alert, a host that knows of no backup counts from its start.
      { healthy: { [NEWEST]: 0, [OVERDUE]: 3600 }, faulty: { [OVERDUE]: -88_800 } },
    ],
  },
};
