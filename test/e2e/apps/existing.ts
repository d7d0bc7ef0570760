import { App, TerraformStack } from 'cdktf';
import { Definitions, RabbitMqCluster, RabbitMqVersion, Secret } from '../../../lib';
import { engineImages } from '../../../scripts/engine-images';
import { addOutputs } from './stack';

/** Settings that `existing.test.ts` passes to its app. */
export interface ExistingSettings {
  readonly prefix: string;
  readonly nodes: readonly string[];
  readonly authority: string;
  readonly vhost: string;
  readonly queue: string;
}

export function declare(app: App, { nodes, authority, vhost, queue }: ExistingSettings): void {
  const stack = new TerraformStack(app, 'local');
  const cluster = RabbitMqCluster.fromAttributes(stack, 'managed', {
    nodes,
    version: RabbitMqVersion.of(engineImages().rabbitmqVersion),
    tls: { authority, serverName: 'mq.example.com' },
    management: { user: 'administrator', password: Secret.fromVariable(stack, 'management_password') },
  });
  cluster.addVhost(vhost, { description: 'Shop' });
  cluster.addPolicy('short', { vhost, pattern: '.', applyTo: 'queues', definition: { 'max-length': 9 } });
  const events = cluster.addExchange('events', { vhost, type: 'topic' });
  const orders = cluster.addQueue(queue, { vhost }).bindTo(events, 'order.*');
  const service = cluster.addUser('service', { password: Secret.fromVariable(stack, 'service_password') });
  orders.grantConsume(service);
  events.grantProduce(service);
  cluster.addQueue('jobs', { type: 'classic' });
  cluster.addDefinitions(Definitions.fromFile('definitions.json'));
  const { value } = cluster.addUser('generated', { tags: ['monitoring'] }).password;
  addOutputs(stack, { generated: value });
}
