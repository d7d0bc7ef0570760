import { KafkaCluster } from '../../../lib';
import { RuleCases } from './rule-cases';

const controller = (metric: string, host: number): string =>
  `kafka_controller_${metric}{host="kafka-${host}",service="controller"}`;
const broker = (metric: string, host = 1, more = ''): string =>
  `${metric}{host="kafka-${host}",service="broker"${more}}`;
const lag = (topic: string, host = 1): string =>
  broker('brokers_kafka_consumer_lag', host, `,consumer_group="billing",topic="${topic}"`);
/** Returns a case in which the metric is 0 on two brokers when healthy, and 2 on both when faulty. */
const counted = (metric: string) => ({
  healthy: { [broker(metric, 1)]: 0, [broker(metric, 2)]: 0 },
  faulty: { [broker(metric, 1)]: 2, [broker(metric, 2)]: 2 },
});
const pool = (name: string): string => broker('jvm_memory_pool_used_bytes', 1, `,pool="${name}"`);
const HEAP = { [broker('jvm_memory_max_bytes', 1, ',area="heap"')]: 1000 };
const ELECTED = { [controller('active', 1)]: 1, [controller('active', 2)]: 0 };
const STOPS = broker('brokers_kafka_stops_producers');
const up = (host: number): string => broker('up', host);
const [LED, STALLED] = [
  broker('kafka_server_leader_partitions'),
  broker('kafka_server_under_min_isr_partitions'),
];
const OFFLINE = controller('offline_partitions', 1);
const OFFSET = broker('brokers_kafka_consumer_offset', 1, ',consumer_group="billing",topic="logs"');

export const CASES: RuleCases = {
  declare: (stack, platform) => {
    const kafka = new KafkaCluster(stack, 'kafka', { platform });
    kafka.addTopic('orders', { alarm: { consumerLag: 100 } });
    kafka.addTopic('clicks.v1', { alarm: { consumerLag: 5000 } });
    kafka.addTopic('logs');
    return kafka;
  },
  cases: {
    TooFewServers: { healthy: { [up(1)]: 1, [up(2)]: 1, [up(3)]: 0 }, faulty: { [up(2)]: 0 } },
    NoWritablePartition: [
      { healthy: { [LED]: 5, [STALLED]: 4 }, faulty: { [STALLED]: 5 } },
      // A cluster without topics has no writable partition either, which is not a fault.
      { healthy: { ...ELECTED, [LED]: 0, [STALLED]: 0, [OFFLINE]: 0 }, faulty: { [OFFLINE]: 3 } },
    ],
    ConsumersStopped: [
      { healthy: { [lag('logs')]: 0, [OFFSET]: 7 }, faulty: { [lag('logs')]: 1 } },
      { healthy: { [lag('logs')]: 50, [OFFSET]: '0+1x120' }, faulty: { [OFFSET]: 7 } },
    ],
    UnreadMessagesExpiring: {
      healthy: { [lag('logs')]: 50 },
      faulty: { [lag('logs').replace('_lag', '_expiring')]: 20 },
    },
    NoActiveController: [
      { healthy: ELECTED, faulty: { [controller('active', 1)]: undefined } },
      // An election does not fire the alert.
      { healthy: { [controller('active', 1)]: '1x118 0 0' }, faulty: { [controller('active', 1)]: 0 } },
    ],
    PartitionWithoutLeader: {
      // Only the active controller's metric is used.
      healthy: {
        ...ELECTED,
        [controller('offline_partitions', 1)]: 0,
        [controller('offline_partitions', 2)]: 4,
      },
      faulty: { [controller('offline_partitions', 1)]: 1 },
    },
    PartitionStalled: counted('kafka_server_under_min_isr_partitions'),
    PartitionUnderReplicated: counted('kafka_server_under_replicated_partitions'),
    WritesStopped: { healthy: { [STOPS]: 0 }, faulty: { [STOPS]: 1 } },
    HeapLow: [
      {
        healthy: { ...HEAP, [pool('G1 Old Gen')]: 790, [pool('G1 Eden Space')]: 200 },
        faulty: { [pool('G1 Old Gen')]: 820 },
      },
      // The garbage collector has reclaimed the memory within the rule's duration.
      {
        healthy: { ...HEAP, [pool('G1 Old Gen')]: '300x105 850x8 300 850x4' },
        faulty: { [pool('G1 Old Gen')]: 850 },
      },
    ],
    ConsumerLag: [
      { healthy: { [lag('orders')]: 99, [lag('logs')]: 1e6 }, faulty: { [lag('orders')]: 100 } },
      { healthy: { [lag('clicks.v1')]: 4999 }, faulty: { [lag('clicks.v1')]: 5000 } },
      // Two brokers report the same consumer group while it moves between them.
      {
        healthy: { [lag('orders', 1)]: 60, [lag('orders', 2)]: 60 },
        faulty: { [lag('orders', 1)]: 100, [lag('orders', 2)]: 101 },
      },
    ],
  },
};
