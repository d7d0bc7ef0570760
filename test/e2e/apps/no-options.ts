import { App } from 'cdktf';
import { HaproxyListener, HaproxyPair, Images, RabbitMqCluster } from '../../../lib';
import { addOutputs, dockerStack, Place } from './stack';

export interface NoOptionsSettings extends Place {
  readonly images: { readonly rabbitmq: string; readonly proxy: string };
  readonly queues: readonly string[];
}

/** RabbitMQ behind a pair of proxies. Only names and images are set, so that tests can share an engine. */
export function declare(app: App, settings: NoOptionsSettings): void {
  const { prefix, images, queues } = settings;
  const { rabbitmq, proxy } = images;
  const { stack, platform } = dockerStack(app, settings, Images.onEngine({ rabbitmq, proxy }), 'brokers');
  const cluster = new RabbitMqCluster(stack, 'rabbitmq', { platform, name: `${prefix}-rabbitmq` });
  for (const queue of queues) cluster.addQueue(queue);
  const listeners = [HaproxyListener.amqp(cluster), HaproxyListener.management(cluster)];
  const pair = new HaproxyPair(stack, 'proxy', { platform, name: `${prefix}-proxy`, listeners });
  addOutputs(stack, {
    amqp_endpoint: pair.endpoint('amqp'),
    statistics_url: pair.statisticsUrl,
    statistics_name: pair.statisticsUser,
    statistics_password: pair.statisticsPassword.value,
    management_urls: cluster.managementUrls,
    administrator_name: cluster.administratorName,
    administrator_password: cluster.administratorPassword.value,
  });
}
