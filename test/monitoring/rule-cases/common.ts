import { ZooKeeperEnsemble } from '../../../lib';
import { RuleCases } from './rule-cases';

const HOST = 'up{host="a-1"}';
const PAGE = 'up{host="a-1",service="server"}';
const of = (metric: string): string => `brokers_${metric}{host="a-1",service="server"}`;
const [RUNS, FREE, USED] = [of('service_running'), of('disk_free_bytes'), of('disk_used_bytes')];
const STARTS = of('service_unplanned_starts_total');
const EXPIRY = 'brokers_certificate_expiry_timestamp_seconds{host="a-1",option="tls"}';
const backup = (time: string): string => of(`backup_${time}_timestamp_seconds`);
const [NEWEST, FAILURE, OVERDUE] = [backup('newest'), backup('failure'), backup('overdue')];
const AVAILABLE = 'node_memory_MemAvailable_bytes{host="a-1"}';
const AT_WORK = 'brokers_at_work{host="a-1"}';
const UP = { [HOST]: 1, [PAGE]: 1, [RUNS]: 1 };

export const CASES: RuleCases = {
  declare: (stack, platform) => new ZooKeeperEnsemble(stack, 'common', { platform }),
  cases: {
    HostDown: [
      { healthy: { ...UP, [PAGE]: 0 }, faulty: { [HOST]: 0 } },
      // One failed scrape is no failure.
      { healthy: { [HOST]: '1x119 0' }, faulty: { [HOST]: '1x117 0 0 0' } },
    ],
    ServiceDown: [
      { healthy: UP, faulty: { [PAGE]: 0 } },
      { healthy: UP, faulty: { [RUNS]: 0 } },
      { healthy: UP, faulty: { [PAGE]: 0, [RUNS]: 0 } },
      // A dead host has its own alert, and its services get time when it is back.
      { healthy: { [HOST]: 0, [PAGE]: 0 }, faulty: { [HOST]: 1 } },
      { healthy: { [HOST]: '0x112 1x7', [PAGE]: 0 }, faulty: { [HOST]: '0x100 1x19' } },
    ],
    RestartLoop: { healthy: { [STARTS]: '5x100 6 7x18' }, faulty: { [STARTS]: '5x100 6 7 8x17' } },
    NoSpareCopy: [
      { healthy: { [of('may_stop')]: '1x100 0x19' }, faulty: { [of('may_stop')]: 0 } },
      { healthy: { [of('may_stop')]: 0, [AT_WORK]: '1x100 0x19' }, faulty: { [AT_WORK]: 0 } },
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
      { healthy: { [FREE]: 100, [USED]: 900 }, faulty: { [FREE]: 40 } },
      { healthy: { [FREE]: '40000-1x120', [USED]: 60_000 }, faulty: { [FREE]: '40000-10x120' } },
      { healthy: { [FREE]: '40000-10x120', [USED]: 1000 }, faulty: { [USED]: 60_000 } },
    ],
    CertificateExpires: { healthy: { [EXPIRY]: 15 * 86_400 }, faulty: { [EXPIRY]: 13 * 86_400 } },
    BackupMissing: [
      { healthy: { [NEWEST]: 200, [FAILURE]: 100, [OVERDUE]: 86_400 }, faulty: { [FAILURE]: 300 } },
      { healthy: { [NEWEST]: 0, [FAILURE]: 0, [OVERDUE]: 86_400 }, faulty: { [OVERDUE]: 1 } },
    ],
  },
};
