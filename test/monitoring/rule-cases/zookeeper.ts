import { ZooKeeperEnsemble } from '../../../lib';
import { RuleCases } from './rule-cases';

const of = (metric: string, host = 1, more = ''): string =>
  `${metric}{host="zookeeper-${host}",service="zookeeper"${more}}`;
const [FOLLOWERS, PROPOSALS, COMMITS] = [
  of('synced_followers'),
  of('proposal_count_total'),
  of('commit_count_total'),
];
const WAITING = of('outstanding_requests', 2);
const OLD = of('jvm_memory_pool_used_bytes', 1, ',pool="G1 Old Gen"');
const LED = { [of('up', 1)]: 1, [of('up', 2)]: 1, [FOLLOWERS]: 2 };
const STUCK = { [FOLLOWERS]: 4, [WAITING]: 7, [PROPOSALS]: 105, [COMMITS]: 100 };

export const CASES: RuleCases = {
  declare: (stack, platform) => new ZooKeeperEnsemble(stack, 'zookeeper', { platform, hosts: 5 }),
  cases: {
    EnsembleWithoutLeader: [
      { healthy: LED, faulty: { [FOLLOWERS]: undefined } },
      // Three of five members have a leader, and two do not.
      {
        healthy: { ...LED, [of('up', 3)]: 1, [of('up', 4)]: 0, [of('up', 5)]: 0 },
        faulty: { [of('up', 3)]: 0, [FOLLOWERS]: undefined },
      },
      // The leader stepped down while the scraper restarted, so the series ends without a staleness marker.
      { healthy: LED, faulty: { [FOLLOWERS]: '2x100' } },
    ],
    FollowersMissing: { healthy: { [FOLLOWERS]: 4 }, faulty: { [FOLLOWERS]: 3 } },
    RequestsStalled: [
      // Idle, busy with writes, busy with reads, and no longer the leader.
      { healthy: { ...STUCK, [WAITING]: 0 }, faulty: STUCK },
      { healthy: { ...STUCK, [PROPOSALS]: '5+9x120', [COMMITS]: '0+9x120' }, faulty: STUCK },
      { healthy: { ...STUCK, [COMMITS]: 105 }, faulty: STUCK },
      { healthy: { ...STUCK, [FOLLOWERS]: '4x0 stale' }, faulty: STUCK },
    ],
    ConnectionsRejected: {
      healthy: { [of('connection_rejected_total')]: 0 },
      faulty: { [of('connection_rejected_total')]: '0+1x120' },
    },
    HeapLow: {
      healthy: { [of('jvm_memory_max_bytes', 1, ',area="heap"')]: 1000, [OLD]: 790 },
      faulty: { [OLD]: 820 },
    },
  },
};
