import { App, TerraformStack } from 'cdktf';
import { declareShop } from '../../../examples/clients/topology';
import { DockerPlatform, RabbitMqCluster, RabbitMqVersion, Secret } from '../../../lib';
import { ImageOptions } from '../../../lib/images/image-options';
import { addOutputs, Place } from './stack';

/** Settings of a RabbitMQ cluster that runs the package's default images. */
export interface UpstreamSettings extends Place, ImageOptions {
  readonly version: string;
  readonly registry?: string;
}

export function declare(app: App, settings: UpstreamSettings): void {
  const { prefix, version, registry = '', ...options } = settings;
  const stack = new TerraformStack(app, 'local');
  const platform = new DockerPlatform(stack, 'docker', {
    ...options,
    networkName: `${prefix}-network`,
    removalPolicy: 'delete',
    mirrors: { registry },
  });
  const password = Secret.generate(stack, 'administrator');
  const cluster = new RabbitMqCluster(stack, 'rabbitmq', {
    platform,
    name: `${prefix}-rabbitmq`,
    version: RabbitMqVersion.of(version),
    administrator: { password },
    readyTimeoutSeconds: 600,
  });
  declareShop(cluster);
  for (const queue of ['orders', 'backlog']) cluster.addQueue(queue);
  cluster.addQueue('history', { type: 'stream' });
  cluster.addExchange('inner', { internal: true });
  cluster.addVhost('billing', { description: 'Invoices', tags: ['eu'], defaultQueueType: 'quorum' });
  cluster.addUser('app', { permissions: [{ vhost: 'billing' }], topicPermissions: [{ vhost: 'billing' }] });
  cluster.addPolicy('bounded', { pattern: '^backlog$', definition: { 'max-length': 10_000 } });
  cluster.addGlobalParameter('owners', { teams: ['shop'] });
  addOutputs(stack, {
    amqp_endpoint: cluster.endpoints.join(','),
    management_urls: cluster.managementUrls,
    administrator_name: cluster.administratorName,
    administrator_password: password.value,
  });
}
