import { Starter } from '../core/model/product/starter';

/** The cluster in the files that `init rabbitmq` writes. */
export const RABBITMQ_STARTER: Starter = {
  lines: [
    'const version = brokers.RabbitMqVersion.V4_3;',
    "const cluster = new brokers.RabbitMqCluster(stack, 'rabbitmq', { platform, version });",
    "cluster.addQueue('orders');",
    "cluster.addUser('app', { permissions: [{ configure: '.*', write: '.*', read: '.*' }] });",
  ],
  yaml: [
    "version: '4.3'",
    '# Each application gets a vhost and a user of its name, and declares its own queues.',
    'applications: [app]',
    '# Or declare queues in the vhost /, and users with limited permissions.',
    '# queues: { orders: { deliveryLimit: 5 } }',
    '# users: { worker: { produce: [amq.default], consume: [orders] } }',
  ],
  needsFrontEnd: true,
  pagePort: { name: 'management', port: 15_672 },
};
