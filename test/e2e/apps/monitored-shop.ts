import { App } from 'cdktf';
import { Backup, HaproxyPair, RabbitMqCluster } from '../../../lib';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs } from './stack';

export interface MonitoredShop extends MonitoredPlace {
  readonly language: 'en' | 'zh';
  readonly backupTo: string;
  /** Address and port on which the monitoring host's pages are published. */
  readonly pages: string;
}

/** Declares the stack of the READMEs' screenshots: RabbitMQ with proxies, backups and monitoring. */
export function declare(app: App, settings: MonitoredShop): void {
  const { prefix, language, backupTo, pages } = settings;
  const { stack, platform, watch } = monitoredStack(app, settings);
  const orders = new RabbitMqCluster(stack, 'orders', {
    ...{ platform, name: `${prefix}-orders`, memoryMiB: 1024, readyTimeoutSeconds: 600 },
    defaultQueueType: 'quorum',
  });
  orders.addQueue('incoming');
  const front = new HaproxyPair(stack, 'front', {
    platform,
    name: `${prefix}-front`,
    listeners: orders.listeners(),
  });
  new Backup(stack, 'backup', { of: [orders], to: Backup.folder(backupTo) });
  addOutputs(stack, {
    management_urls: orders.managementUrls,
    administrator_name: orders.administratorName,
    administrator_password: orders.administratorPassword.value,
  });
  const monitoring = watch([orders, front], { language });
  if (monitoring === undefined) return;
  monitoring.addThreshold(orders, { match: '*', backlog: 1 });
  platform.publish(monitoring, { pages });
}
