import { Starter } from '../core/model/starter';

/** The cluster in the program that `init rabbitmq` writes. */
export const RABBITMQ_STARTER: Starter = {
  lines: [
    'const version = brokers.RabbitMqVersion.V4_3;',
    "const cluster = new brokers.RabbitMqCluster(stack, 'rabbitmq', { platform, version });",
    "cluster.addQueue('orders');",
    "cluster.addUser('app', { permissions: [{ configure: '.*', write: '.*', read: '.*' }] });",
  ],
};
