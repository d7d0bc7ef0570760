// The program of `init rabbitmq` with a certificate, and the changes whose diffs a test compares.
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import * as brokers from '../../../lib';
import { CertificateFiles } from '../../../lib/command/certificates/certificate-folder';
import { dockerStack, Place } from './stack';

export interface DiffSettings extends Place {
  readonly tls: CertificateFiles & { readonly authority: string };
  readonly hosts: number;
  readonly version: 'V4_3' | 'V4_4';
  readonly consumerTimeout: number;
  readonly queues: readonly string[];
  readonly users: readonly string[];
  readonly teams: readonly string[];
}

export function declare(app: App, settings: DiffSettings): void {
  const { stack, platform } = dockerStack(app, settings);
  const { certificate, key, authority } = settings.tls;
  const cluster = new brokers.RabbitMqCluster(stack, 'rabbitmq', {
    platform,
    name: `${settings.prefix}-mq`,
    hosts: settings.hosts,
    memoryMiB: 1024,
    version: brokers.RabbitMqVersion[settings.version],
    settings: { consumer_timeout: settings.consumerTimeout },
    tls: { certificate: readFileSync(certificate, 'utf8'), key: brokers.Secret.fromFile(key), authority },
  });
  for (const name of settings.queues) cluster.addQueue(name);
  for (const name of settings.users) cluster.addUser(name, { permissions: [{ read: '^orders$' }] });
  for (const name of settings.teams) cluster.addApplication(name);
  new brokers.DeploySummary(stack, 'summary');
}
