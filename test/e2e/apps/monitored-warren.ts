import { App, TerraformStack } from 'cdktf';
import { HaproxyPair, IPlatform, RabbitMqCluster, Warren } from '../../../lib';
import { PairFiles } from '../../../lib/certificates/pair-folder';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs, unreadPair } from './stack';

/** Settings of a cluster behind a pair, or of a warren, with logs of JSON. */
export interface MonitoredRabbitMq extends MonitoredPlace {
  /** Threshold of the queue `stock`. @default 20 */
  readonly backlog?: number;
  /** Port of 127.0.0.1 that leads to the pair. @default none */
  readonly published?: number;
  /** Certificate of a warren, which takes the place of the cluster and its pair. @default no warren */
  readonly warren?: PairFiles;
}

const COMMON = { memoryMiB: 1024, logFormat: 'json', readyTimeoutSeconds: 600 } as const;

export function declare(app: App, settings: MonitoredRabbitMq): void {
  const { prefix, backlog = 20, published, warren } = settings;
  const { stack, platform, watch } = monitoredStack(app, settings);
  if (warren !== undefined) {
    watch([hiddenWarren(stack, platform, `${prefix}-mq`, warren)]);
    return;
  }
  const cluster = new RabbitMqCluster(stack, 'mq', { platform, name: `${prefix}-mq`, ...COMMON });
  for (const name of ['orders', 'idle', 'slow']) cluster.addQueue(name);
  const shop = cluster.addVhost('shop "east"');
  shop.addQueue('stock', { alarm: { backlog } });
  shop
    .addQueue('tiny', { maxLength: 1, alarm: { deadLetters: 3 } })
    .deadLetterTo(shop.addQueue('失败 {a|b}'));
  const pair = new HaproxyPair(stack, 'front', {
    platform,
    name: `${prefix}-front`,
    listeners: cluster.listeners(),
    logFormat: 'json',
    readyTimeoutSeconds: 240,
  });
  if (published !== undefined) platform.publish(pair, { amqp: published });
  addOutputs(stack, {
    amqp_endpoint: pair.endpoint('amqp'),
    administrator_name: cluster.administratorName,
    administrator_password: cluster.administratorPassword.value,
    brokers: cluster.nodes,
    proxies: pair.hosts,
  });
  watch([cluster, pair]);
}

/** Declares a warren that makes its metrics hard to find: no plugin, TLS only, another port and path, a login. */
function hiddenWarren(stack: TerraformStack, platform: IPlatform, name: string, pair: PairFiles): Warren {
  const warren = new Warren(stack, 'mq', {
    platform,
    name,
    ...COMMON,
    store: 'moving',
    defaultPlugins: [],
    tls: { ...unreadPair(pair), plain: false },
    settings: {
      'prometheus.ssl.port': 9419,
      'prometheus.path': '/figures',
      'prometheus.authentication.enabled': true,
    },
  });
  warren.addQueue('orders');
  return warren;
}
