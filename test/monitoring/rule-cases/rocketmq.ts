import { RocketMqCluster } from '../../../lib';
import { RuleCases } from './rule-cases';

const of = (metric: string, host: number, service: string, more = ''): string =>
  `${metric}{host="mq-${host}",service="${service}"${more}}`;
const hasMaster = (host: number): string =>
  of('brokers_rocketmq_has_master', host, 'name-server', ',broker_group="broker-a"');
const isActive = (host: number): string => of('brokers_rocketmq_controller_active', host, 'name-server');
const permission = (host: number): string => of('rocketmq_broker_permission', host, 'broker-a');
const count = (metric: string, host: number, service: string, group = 'billing'): string =>
  of(`brokers_rocketmq_${metric}`, host, service, `,consumer_group="${group}"`);
const IN_SYNC = of('brokers_rocketmq_in_sync_copies', 1, 'broker-a');
const FULL = of('brokers_rocketmq_disk_full', 2, 'broker-a');
const [LAG_A, LAG_B] = [count('consumer_lag', 1, 'broker-a'), count('consumer_lag', 2, 'broker-b')];
const DEAD = count('dead_letters', 1, 'broker-a');
const OFFSET = count('consumer_offset', 1, 'broker-a');
const proxy = (host: number): string => of('up', host, 'proxy');
const writable = (host: number): string => of('brokers_rocketmq_takes_writes', host, 'broker-a');

export const CASES: RuleCases = {
  declare: (stack, platform) => {
    const cluster = new RocketMqCluster(stack, 'mq', { platform });
    cluster.addConsumerGroup('billing', { alarm: { consumerLag: 100, deadLetters: 1 } });
    cluster.addConsumerGroup('audit', { alarm: { consumerLag: 5000 } });
    return cluster;
  },
  cases: {
    TooFewServers: { healthy: { [proxy(1)]: 1, [proxy(2)]: 0 }, faulty: { [proxy(1)]: 0 } },
    NoWritableBrokerGroup: [
      { healthy: { [proxy(1)]: 1, [writable(1)]: 1, [writable(2)]: 0 }, faulty: { [writable(1)]: 0 } },
      { healthy: { [proxy(1)]: 1, [writable(1)]: 1 }, faulty: { [writable(1)]: undefined } },
    ],
    ConsumersStopped: [
      { healthy: { [LAG_A]: 0, [OFFSET]: 7 }, faulty: { [LAG_A]: 1 } },
      { healthy: { [LAG_A]: 50, [OFFSET]: '0+1x120' }, faulty: { [OFFSET]: 7 } },
    ],
    UnreadMessagesExpiring: {
      healthy: { [LAG_A]: 50 },
      faulty: { [LAG_A.replace('_lag', '_expiring').replace('}', ',topic="orders"}')]: 20 },
    },
    // A name server that has just started knows no broker yet.
    BrokerGroupWithoutMaster: {
      healthy: { [hasMaster(1)]: 1, [hasMaster(2)]: 0 },
      faulty: { [hasMaster(1)]: 0 },
    },
    InSyncSetShrunk: { healthy: { [IN_SYNC]: 3 }, faulty: { [IN_SYNC]: 2 } },
    NoActiveController: {
      healthy: { [isActive(1)]: 1, [isActive(2)]: 0 },
      faulty: { [isActive(1)]: undefined },
    },
    WritesStopped: [
      { healthy: { [FULL]: 0 }, faulty: { [FULL]: 1 } },
      // A previous master stays read-only.
      { healthy: { [IN_SYNC]: 2, [permission(1)]: 6, [permission(2)]: 4 }, faulty: { [permission(1)]: 4 } },
    ],
    ConsumerLag: [
      { healthy: { [LAG_A]: 60, [LAG_B]: 39 }, faulty: { [LAG_B]: 40 } },
      // Two brokers of a group report while its master changes.
      { healthy: { [LAG_A]: 60, [count('consumer_lag', 2, 'broker-a')]: 60 }, faulty: { [LAG_A]: 100 } },
    ],
    DeadLetters: {
      healthy: { [DEAD]: 0, [count('dead_letters', 1, 'broker-a', 'audit')]: 9 },
      faulty: { [DEAD]: 1 },
    },
  },
};
