import { ValkeyReplication } from '../../../lib';
import { RuleCases } from './rule-cases';

const on = (host: number, metric: string, labels = '', service = 'server'): string =>
  `redis_${metric}{host="kv-${host}",service="${service}"${labels}}`;
const info = (host: number, role: string, policy = 'noeviction'): string =>
  on(host, 'instance_info', `,role="${role}",maxmemory_policy="${policy}"`);
const quorum = (host: number): string => on(host, 'sentinel_master_ckquorum_status', '', 'sentinel');
const [USED, MOST, LINK] = [on(1, 'memory_used_bytes'), on(1, 'memory_max_bytes'), on(2, 'master_link_up')];
const [HOST, SENTINEL] = ['up{host="kv-1"}', on(1, 'up', '', 'sentinel')];
const clients = (kind: string): string => on(1, `${kind}_clients`);
const LIMIT = { [clients('max')]: 100 };
const lag = (primary: number, replica: number): string =>
  on(primary, 'connected_slave_lag_seconds', `,slave_ip="172.30.0.${replica}"`);
const DISCARDED = 'brokers_discarded_writes{host="kv-1",service="server"}';
const written = (host: number): string => on(host, 'aof_last_write_status');
const ROLES = {
  [HOST]: 1,
  [on(1, 'up')]: 1,
  [on(2, 'up')]: 1,
  [info(1, 'master')]: 1,
  [info(2, 'slave')]: 1,
};
const REPLICATED = { ...ROLES, [lag(1, 2)]: 0, [lag(1, 3)]: 1 };
const SCRAPED = { ...ROLES, 'up{host="kv-2",service="server"}': 1 };
const EXPIRING = on(1, 'db_keys_expiring', ',db="db0"');
const VOLATILE = {
  healthy: { [info(1, 'master', 'volatile-lru')]: 1, [USED]: 100, [MOST]: 100, [EXPIRING]: 5 },
  faulty: { [EXPIRING]: 0 },
};

export const CASES: RuleCases = {
  declare: (stack, platform) =>
    new ValkeyReplication(stack, 'kv', { platform, hosts: 5, settings: { 'min-replicas-to-write': 2 } }),
  cases: {
    ServiceDown: [
      { healthy: { [HOST]: 1, [SENTINEL]: 1 }, faulty: { [SENTINEL]: 0 } },
      // The failed scrape and the stopped service are the same fault, so the alert fires only once.
      {
        healthy: ROLES,
        faulty: { [on(1, 'up')]: 0, 'brokers_service_running{host="kv-1",service="server"}': 0 },
      },
      { healthy: { [HOST]: '0x112 1x7', [SENTINEL]: 0 }, faulty: { [HOST]: 1 } },
    ],
    NoPrimary: { healthy: ROLES, faulty: { [info(1, 'master')]: undefined } },
    TooFewReplicas: [
      { healthy: REPLICATED, faulty: { [lag(1, 3)]: undefined } },
      { healthy: { ...REPLICATED, [lag(1, 3)]: 10 }, faulty: { [lag(1, 3)]: 11 } },
      // The replica of a previous primary, which is cut off with it, does not help the new one.
      {
        healthy: { ...REPLICATED, [info(4, 'master')]: 1, [lag(4, 5)]: 0 },
        faulty: { [lag(1, 3)]: undefined },
      },
    ],
    MaxmemoryReached: [
      VOLATILE,
      { healthy: { ...ROLES, [USED]: 98, [MOST]: 100 }, faulty: { [USED]: 99 } },
      { healthy: { [info(1, 'master', 'allkeys-lru')]: 1, [USED]: 100, [MOST]: 100 }, faulty: ROLES },
    ],
    PrimaryDiskFails: {
      healthy: { ...ROLES, [written(1)]: 1, [written(2)]: 0 },
      faulty: { [written(1)]: 0 },
    },
    ConnectionsNearLimit: {
      healthy: { ...LIMIT, [clients('connected')]: 79 },
      faulty: { [clients('connected')]: 80 },
    },
    ConnectionLimitReached: {
      healthy: { ...LIMIT, [clients('connected')]: 99 },
      faulty: { [clients('connected')]: 100 },
    },
    TwoPrimaries: [
      { healthy: ROLES, faulty: { [info(2, 'master')]: 1 } },
      // The role moved while the scraper restarted, so the series ends without a staleness marker.
      { healthy: { ...SCRAPED, [info(2, 'master')]: '1x100' }, faulty: { [info(2, 'master')]: 1 } },
    ],
    SentinelsWithoutQuorum: [
      { healthy: { [quorum(1)]: 0, [quorum(2)]: 1 }, faulty: { [quorum(2)]: 0 } },
      // Two of five sentinels are cut off, and then one of the other three dies.
      {
        healthy: { [quorum(1)]: 0, [quorum(2)]: 0, [quorum(3)]: 1, [quorum(4)]: 1, [quorum(5)]: 1 },
        faulty: { [quorum(3)]: 0, [quorum(4)]: 0, [quorum(5)]: undefined },
      },
    ],
    ReplicaWithoutLink: [
      { healthy: { ...ROLES, [LINK]: 1 }, faulty: { [LINK]: 0 } },
      { healthy: { [LINK]: 0 }, faulty: ROLES },
      { healthy: { ...SCRAPED, [LINK]: '0x100' }, faulty: { [LINK]: 0 } },
    ],
    WritesDiscarded: { healthy: { [DISCARDED]: 0 }, faulty: { [DISCARDED]: 40 } },
    MaxmemoryNear: [
      VOLATILE,
      { healthy: { ...ROLES, [USED]: 90, [MOST]: 100 }, faulty: { [USED]: 91 } },
      { healthy: { ...ROLES, [USED]: 99, [MOST]: 0 }, faulty: { [MOST]: 100 } },
      { healthy: { [info(1, 'master', 'allkeys-lru')]: 1, [USED]: 99, [MOST]: 100 }, faulty: ROLES },
    ],
    DiskWritesFail: ['aof_last_write', 'aof_last_bgrewrite', 'rdb_last_bgsave'].map((kind) => ({
      healthy: { [on(1, `${kind}_status`)]: 1 },
      faulty: { [on(1, `${kind}_status`)]: 0 },
    })),
  },
};
