import { Starter } from '../core/model/starter';

/** The cluster in the program that `init rabbitmq` writes. */
export const RABBITMQ_STARTER: Starter = {
  lines: [
    'const version = brokers.RabbitMqVersion.V4_3;',
    "const cluster = new brokers.RabbitMqCluster(stack, 'rabbitmq', {",
    '  platform,',
    '  version,',
    '  // Replicates the queues that clients declare, so that they survive the restart of a host.',
    "  defaultQueueType: 'quorum',",
    '});',
    "cluster.addQueue('orders');",
    "cluster.addUser('app', { permissions: [{ configure: '.*', write: '.*', read: '.*' }] });",
  ],
};
