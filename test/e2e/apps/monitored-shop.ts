import { App, TerraformStack } from 'cdktf';
import {
  Backup,
  ExternalMonitoring,
  HaproxyPair,
  Monitoring,
  Notify,
  Peer,
  RabbitMqCluster,
  Secret,
} from '../../../lib';
import { omitUndefined } from '../../../lib/core/model/options/options';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs } from './stack';

export interface MonitoredShop extends MonitoredPlace {
  readonly language: 'en' | 'zh';
  readonly backupTo: string;
  /** Address and port on which the monitoring host's pages are published. */
  readonly pages: string;
  /** Address of a Prometheus that watches the clusters too. */
  readonly scraper: string;
  readonly externalUrl?: string;
  /** Whether alerts go to four chat bots, whose URLs and secret are variables. @default false */
  readonly notifies?: boolean;
}

/** Declares the stack of the READMEs' screenshots: RabbitMQ with proxies, backups and monitoring. */
export function declare(app: App, settings: MonitoredShop): void {
  const { prefix, language, backupTo, pages, scraper, externalUrl, notifies = false } = settings;
  const { stack, platform, watch } = monitoredStack(app, settings);
  const orders = new RabbitMqCluster(stack, 'orders', {
    ...{ platform, name: `${prefix}-orders`, memoryMiB: 1024, readyTimeoutSeconds: 600 },
  });
  orders.addQueue('incoming');
  addAlarms(orders);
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
  const external = new ExternalMonitoring(stack, 'prometheus', { scraper: Peer.ipv4(scraper) });
  external.watch(orders, front);
  addManualExamples(external, orders);
  const notify = notifies ? botsOf(stack) : [];
  const monitoring = watch([orders, front], {
    language,
    notify,
    retentionDays: 3,
    ...omitUndefined({ externalUrl }),
  });
  if (monitoring === undefined) return;
  monitoring.addThreshold(orders, { match: '<b>*', backlog: 1 });
  addManualExamples(monitoring, orders);
  platform.publish(monitoring, { pages });
}

function addAlarms(cluster: RabbitMqCluster): void {
  const alarms = { payments: { backlog: 20, deadLetters: 3 }, refunds: { backlog: 30, deadLetters: 6 } };
  for (const [name, alarm] of Object.entries(alarms))
    cluster.addQueue(name, { alarm }).deadLetterTo(cluster.addQueue(`${name}.failed`));
  cluster.addQueue('mails', { type: 'classic', alarm: { backlog: 7 } });
  cluster.addVhost('eu').addQueue('payments', { alarm: { backlog: 40 } });
}

/** Adds the examples of "Thresholds, alerts and panels of your own" in `docs/monitoring.md`. */
function addManualExamples(monitoring: Monitoring | ExternalMonitoring, cluster: RabbitMqCluster): void {
  monitoring.addThreshold(cluster, { match: 'orders*', backlog: 10_000 });
  monitoring.addAlert(cluster, {
    name: 'TooManyChannels',
    expression: 'rabbitmq_channels{cluster="$cluster"} > 5000',
    summary: '{host} has {value} channels',
  });
  monitoring.addPanel(cluster, { title: 'Channels', expression: 'rabbitmq_channels{cluster="$cluster"}' });
}

function botsOf(stack: TerraformStack): Notify[] {
  const urlOf = (kind: string): Secret => Secret.fromVariable(stack, `${kind}_url`);
  const secret = Secret.fromVariable(stack, 'bot_secret');
  return [
    Notify.dingTalk({ url: urlOf('dingtalk'), secret, mention: ['13800000000', 'ann'] }),
    Notify.feishu({ url: urlOf('feishu'), secret, mention: ['ou_bob'] }),
    Notify.weCom({ url: urlOf('wecom'), mention: ['cai', 'all'] }),
    Notify.slack({ url: urlOf('slack'), mention: ['U04DAN', 'all'] }),
  ];
}
