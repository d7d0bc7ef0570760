import { App, TerraformStack } from 'cdktf';
import { resolve } from 'node:path';
import * as brokers from '../../../lib';
import { Place } from './stack';

/** Settings of the check of the official images. */
export interface OfficialImagesSettings extends Place {
  /** RabbitMQ's series, such as `4.3`. */
  readonly series: string;
  readonly heartbeatSeconds: number;
}

/** One broker with every sidecar: an HAProxy pair, backups in the folder `backups`, and monitoring. */
export function declare(
  app: App,
  { prefix, subnet, series, heartbeatSeconds }: OfficialImagesSettings,
): void {
  const stack = new TerraformStack(app, 'local');
  const platform = new brokers.DockerPlatform(stack, 'docker', {
    subnet,
    networkName: `${prefix}-network`,
    removalPolicy: 'delete',
    imageSource: 'official',
  });
  const cluster = new brokers.RabbitMqCluster(stack, 'rabbitmq', {
    platform,
    name: `${prefix}-rabbitmq`,
    hosts: 1,
    version: brokers.RabbitMqVersion.of(series),
    heartbeatSeconds,
  });
  cluster.addApplication('app');
  const listeners = cluster.listeners();
  new brokers.HaproxyPair(stack, 'front', { platform, name: `${prefix}-front`, listeners });
  new brokers.Backup(stack, 'backup', { of: [cluster], to: brokers.Backup.folder(resolve('backups')) });
  new brokers.Monitoring(stack, 'monitoring', { platform, name: `${prefix}-monitoring` }).watch(cluster);
}
