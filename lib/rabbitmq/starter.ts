import { Starter } from '../core/model/starter';

/** The cluster in the program that `init rabbitmq` writes. */
export const RABBITMQ_STARTER: Starter = {
  lines: [
    'const version = brokers.RabbitMqVersion.V4_3;',
    '// Quorum queues are replicated, so the queues that clients declare survive the restart of a host.',
    "const cluster = new brokers.RabbitMqCluster(stack, 'rabbitmq', { platform, version, defaultQueueType: 'quorum' });",
    "cluster.addQueue('orders');",
    "cluster.addUser('app', { permissions: [{ configure: '.*', write: '.*', read: '.*' }] });",
  ],
};
