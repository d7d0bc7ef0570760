import { App } from 'cdktf';
import {
  HaproxyListener,
  HaproxyPair,
  Images,
  PublishedPorts,
  RabbitMqCluster,
  RabbitMqVersion,
} from '../../../lib';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies, for one broker behind an HAProxy pair. */
export interface PublishSettings extends Place {
  readonly images: { readonly rabbitmq: string; readonly proxy: string; readonly rabbitmqVersion: string };
  readonly ofFront: PublishedPorts;
  readonly ofCluster: PublishedPorts;
}

export function declare(app: App, settings: PublishSettings): void {
  const { prefix, subnet, images, ofFront, ofCluster } = settings;
  const { stack, platform } = dockerStack(
    app,
    { prefix, subnet },
    Images.onEngine({ rabbitmq: images.rabbitmq, proxy: images.proxy }),
  );
  const cluster = new RabbitMqCluster(stack, 'mq', {
    platform,
    name: `${prefix}-mq`,
    hosts: 1,
    version: RabbitMqVersion.of(images.rabbitmqVersion),
    readyTimeoutSeconds: 600,
  });
  const front = new HaproxyPair(stack, 'front', {
    platform,
    name: `${prefix}-front`,
    listeners: [HaproxyListener.amqp(cluster), HaproxyListener.management(cluster)],
    readyTimeoutSeconds: 240,
  });
  platform.publish(front, ofFront);
  platform.publish(cluster, ofCluster);
  addOutputs(stack, {
    administrator_name: cluster.administratorName,
    administrator_password: cluster.administratorPassword.value,
  });
}
