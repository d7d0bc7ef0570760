import { App } from 'cdktf';
import { Monitoring, RabbitMqCluster } from '../../../lib';
import { omitUndefined } from '../../../lib/core/model/options/options';
import { addOutputs, dockerStack, Place } from './stack';

export interface WatchedSettings extends Place {
  readonly queues: readonly string[];
  readonly openFiles?: number | undefined;
}

/** One RabbitMQ broker with monitoring. */
export function declare(app: App, settings: WatchedSettings): void {
  const { prefix, queues, openFiles } = settings;
  const { stack, platform } = dockerStack(app, settings);
  const cluster = new RabbitMqCluster(stack, 'rabbitmq', {
    platform,
    name: `${prefix}-rabbitmq`,
    hosts: 1,
    ...omitUndefined({ openFiles }),
  });
  for (const queue of queues) cluster.addQueue(queue);
  new Monitoring(stack, 'monitoring', { platform, name: `${prefix}-monitoring` }).watch(cluster);
  addOutputs(stack, {
    amqp_endpoint: cluster.endpoints.join(','),
    administrator_name: cluster.administratorName,
    administrator_password: cluster.administratorPassword.value,
  });
}
