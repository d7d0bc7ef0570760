import { App } from 'cdktf';
import { LinkEndpoint, RabbitMqCluster, RabbitMqVersion, Secret } from '../../../lib';
import { localImages } from '../../../stacks/images';
import { LocalStack } from '../../../stacks/local';
import { MigrationSettings, SUCCESSOR } from '../../../soak/support/migration';
import { addOutputs } from './stack';

export function declare(app: App, { prefix, subnet, phase }: MigrationSettings): void {
  const stack = new LocalStack(app, 'local', {
    images: localImages(),
    architecture: 'mirrored',
    prefix: `${prefix}-`,
    subnet,
    queues: phase === 'moved' ? ['checked', 'invoices'] : ['checked', 'invoices', 'orders'],
    quorumQueues: phase === 'before' ? [] : [SUCCESSOR],
  });
  const old = stack.brokers;
  if (!(old instanceof RabbitMqCluster)) throw new Error('mirrored brokers are no cluster');
  old.addUser('moving', {
    password: Secret.generate(stack, 'moving'),
    permissions: [{ read: '^invoices$' }],
  });
  if (phase === 'moving') {
    old.addShovel('orders', { source: { queue: 'orders' }, destination: { queue: SUCCESSOR } });
  }
  if (phase === 'before') return;
  // A single RabbitMQ 4 node is enough to check what the shovel delivers.
  const fresh = new RabbitMqCluster(stack, 'new', {
    platform: stack.platform,
    name: `${prefix}-new`,
    hosts: 1,
    version: RabbitMqVersion.V4_3,
    memoryMiB: 1024,
  });
  fresh.addQueue('invoices');
  fresh.addShovel('invoices', {
    source: { endpoint: LinkEndpoint.cluster(old, { user: 'moving' }), queue: 'invoices' },
    destination: { queue: 'invoices' },
  });
  addOutputs(stack, {
    new_amqp_endpoint: fresh.endpoint,
    new_administrator_password: fresh.administratorPassword.value,
  });
}
