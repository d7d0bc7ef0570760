import { RabbitMqCluster } from '../../../lib';
import { RuleCases } from './rule-cases';

const on = (host: number, metric: string, labels = ''): string =>
  `${metric}{host="mq-${host}",service="rabbitmq"${labels}}`;
const messages = (queue: string, vhost = '/'): string =>
  on(1, 'rabbitmq_detailed_queue_messages', `,vhost=${JSON.stringify(vhost)},queue=${JSON.stringify(queue)}`);
const [MEMORY, DISK] = [
  on(1, 'rabbitmq_alarms_memory_used_watermark'),
  on(1, 'rabbitmq_alarms_free_disk_space_watermark'),
];
const JOBS = ',vhost="/",queue="jobs"';
const peers = (host: number): string => on(host, 'brokers_rabbitmq_unreachable_peers');
const missed = (host: number): string => on(host, 'brokers_rabbitmq_queues_without_leader');
const leaderless = (host: number): string => on(host, 'brokers_rabbitmq_queue_without_leader', JOBS);
const STALLED = on(1, 'brokers_rabbitmq_queue_stalled', JOBS);
const STANDBY = on(2, 'brokers_service_standby');
const ODD = String.raw`a"} or {b=\.*|${'$'}x %{y} 订单`;
const connected = (host: number): string => on(host, 'brokers_rabbitmq_connected_nodes');
const consumers = (queue: string): string => messages(queue).replace('_messages', '_consumers');
const DROPPED = on(1, 'rabbitmq_global_messages_unroutable_dropped_total');
const RETURNS = on(1, 'brokers_rabbitmq_queue_message_returns', JOBS);
const DEAD_LETTERS = on(1, 'brokers_rabbitmq_queue_waiting_dead_letters', JOBS);
const atLimit = (strategy: string): string =>
  on(1, 'rabbitmq_global_messages_dead_lettered_delivery_limit_total', `,dead_letter_strategy="${strategy}"`);
const UP = { [on(1, 'up')]: 1, [on(2, 'up')]: 1, [on(3, 'up')]: 1 };
const waiting = (queue: string) => ({ [messages(queue)]: 1, [consumers(queue)]: 0 });
const CUT_OFF = { [connected(1)]: 1, [connected(2)]: 2, [connected(3)]: 2 };
const onSecond = (series: string): string => series.replace('mq-1', 'mq-2');
const SURVIVOR = { ...UP, [on(2, 'up')]: 0, [on(3, 'up')]: 0, [on(1, 'brokers_takes_writes')]: 1 };

export const CASES: RuleCases = {
  declare: (stack, platform) => {
    const cluster = new RabbitMqCluster(stack, 'mq', { platform });
    cluster
      .addQueue('jobs', { alarm: { backlog: 100, deadLetters: 5 } })
      .deadLetterTo(cluster.addQueue('failed'));
    cluster.addQueue('jobs.v2', { alarm: { backlog: 100 } });
    cluster.addVhost('shop').addQueue(ODD, { alarm: { backlog: 7 } });
    return cluster;
  },
  cases: {
    TooFewServers: [
      { healthy: { ...UP, [on(3, 'up')]: 0 }, faulty: { [on(2, 'up')]: 0 } },
      // The survivor of a recovery takes writes. A report from before a fault proves nothing.
      { healthy: SURVIVOR, faulty: { [on(1, 'brokers_takes_writes')]: 0 } },
      { healthy: SURVIVOR, faulty: { [on(2, 'up')]: '1x116 0x3' } },
    ],
    NoMajority: { healthy: { ...UP, [connected(1)]: 1, [connected(2)]: 2 }, faulty: { [connected(2)]: 1 } },
    QueueWithoutConsumer: [
      { healthy: { ...waiting('jobs'), [consumers('jobs')]: 1 }, faulty: waiting('jobs') },
      { healthy: { ...waiting('jobs'), [messages('jobs')]: 0 }, faulty: waiting('jobs') },
      // A dead letter queue and a stream need no consumer.
      {
        healthy: { ...waiting('failed'), ...waiting('jobs'), [on(1, 'brokers_rabbitmq_stream', JOBS)]: 1 },
        faulty: waiting('declared-by-a-client'),
      },
      // The previous leader is cut off, and still reports its last counts.
      {
        healthy: {
          ...CUT_OFF,
          ...waiting('jobs'),
          [onSecond(messages('jobs'))]: 0,
          [onSecond(consumers('jobs'))]: 0,
        },
        faulty: { [consumers('jobs')]: 3, [onSecond(messages('jobs'))]: 1 },
      },
    ],
    UnroutableMessages: { healthy: { [DROPPED]: 0 }, faulty: { [DROPPED]: '0+1x120' } },
    DeliveryLimitDrops: {
      healthy: { [atLimit('disabled')]: 0, [atLimit('at_least_once')]: '0+1x120' },
      faulty: { [atLimit('disabled')]: '0+1x120' },
    },
    QueueRedeliveryLoop: [
      {
        healthy: { [on(1, 'brokers_rabbitmq_queues_with_message_returns')]: 0 },
        faulty: { [RETURNS]: '20+1x120' },
      },
      // A message that nobody takes any more, and a consumer that crashes four times an hour.
      { healthy: { [RETURNS]: 25 }, faulty: { [RETURNS]: '20x29 21x90' } },
    ],
    QueueDeadLettersStuck: [
      {
        healthy: { [on(1, 'brokers_rabbitmq_queues_with_waiting_dead_letters')]: 0 },
        faulty: { [DEAD_LETTERS]: 3 },
      },
      // They wait for three minutes after a failover.
      { healthy: { [DEAD_LETTERS]: '_x102 3x18' }, faulty: { [DEAD_LETTERS]: 3 } },
    ],
    MemoryAlarm: { healthy: { [MEMORY]: 0 }, faulty: { [MEMORY]: 1 } },
    DiskAlarm: { healthy: { [DISK]: 0 }, faulty: { [DISK]: 1 } },
    NetworkPartition: [
      { healthy: { [peers(1)]: 0, [peers(2)]: 0 }, faulty: { [peers(1)]: 1, [peers(2)]: 2 } },
      // A broker that is down, or has just come back, does not count as a network partition.
      { healthy: { [peers(1)]: 1, [on(2, 'up')]: 0 }, faulty: { [on(2, 'up')]: 1 } },
      { healthy: { [peers(1)]: 1, [on(2, 'up')]: '0x117 1x2' }, faulty: { [on(2, 'up')]: '0x110 1x9' } },
    ],
    QueueWithoutLeader: {
      // Only the first broker is cut off.
      healthy: { [missed(1)]: 1, [leaderless(1)]: 1, [missed(2)]: 0 },
      faulty: { [missed(2)]: 1, [leaderless(2)]: 1 },
    },
    QueueStalled: [
      { healthy: { [on(1, 'brokers_rabbitmq_queues_stalled')]: 0 }, faulty: { [STALLED]: 1 } },
      { healthy: { [STALLED]: '_x117 1x2' }, faulty: { [STALLED]: 1 } },
    ],
    QueueBacklog: [
      {
        healthy: { [messages('jobs')]: 99, [messages('jobs', 'shop')]: 500, [messages('jobs-v2')]: 500 },
        faulty: { [messages('jobs')]: 100 },
      },
      { healthy: { [messages(ODD, 'shop')]: 6 }, faulty: { [messages(ODD, 'shop')]: 7 } },
      // The count of a broker that is cut off is used only if no other reports the queue.
      {
        healthy: { ...CUT_OFF, [messages('jobs')]: 500, [onSecond(messages('jobs'))]: 99 },
        faulty: { [onSecond(messages('jobs'))]: undefined },
      },
    ],
    QueueDeadLetters: {
      healthy: { [messages('failed')]: 4, [messages('jobs')]: 50 },
      faulty: { [messages('failed')]: 5 },
    },
    // The standby of a warren has no metrics endpoint, and has two minutes to take over.
    ServiceDown: [
      { healthy: { 'up{host="mq-2"}': 1, ...UP }, faulty: { [on(2, 'up')]: 0 } },
      {
        healthy: { 'up{host="mq-2"}': 1, [on(2, 'up')]: 0, [STANDBY]: '1x112 stale' },
        faulty: { [STANDBY]: '1x100 stale' },
      },
    ],
  },
};
