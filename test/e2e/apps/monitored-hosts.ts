import { Volume } from '@cdktf/provider-docker/lib/volume';
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import { HaproxyListener, HaproxyPair, Notify, RabbitMqCluster, Secret } from '../../../lib';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs } from './stack';

/** Settings of RabbitMQ behind a pair, whose alerts go to two robots. */
export interface MonitoredHosts extends MonitoredPlace {
  /** Another value replaces each broker's container. */
  readonly memoryMiB?: number;
  /** Paths of a certificate and its key, for a further listener of the pair. */
  readonly pair?: { readonly certificate: string; readonly key: string };
}

export function declare(app: App, settings: MonitoredHosts): void {
  const { prefix, memoryMiB = 1024, pair, isWatched = true } = settings;
  const { stack, platform, watch } = monitoredStack(app, settings);
  const orders = new RabbitMqCluster(stack, 'orders', { platform, name: `${prefix}-orders`, memoryMiB });
  orders.addQueue('incoming');
  const tls = pair && {
    certificate: readFileSync(pair.certificate, 'utf8'),
    key: Secret.fromFile(pair.key),
    serverName: 'front.test',
  };
  const front = new HaproxyPair(stack, 'front', {
    platform,
    name: `${prefix}-front`,
    memoryMiB: 1024,
    // A holder that a busy machine keeps waiting keeps the address.
    vrrp: { missedAdverts: 30 },
    listeners: [HaproxyListener.amqp(orders), ...(tls ? [HaproxyListener.amqps(orders, { tls })] : [])],
  });
  addOutputs(stack, {
    amqp_endpoint: front.endpoint('amqp'),
    administrator_name: orders.administratorName,
    administrator_password: orders.administratorPassword.value,
  });
  if (!isWatched) return;
  const secret = (name: string): Secret => Secret.fromVariable(stack, name);
  watch([orders, front], {
    notify: [
      Notify.dingTalk({ url: secret('dingtalk_url'), secret: secret('dingtalk_secret') }),
      Notify.weCom({ url: secret('wecom_url') }),
    ],
    heartbeat: secret('heartbeat_url'),
  });
  // A test may fill this one.
  for (const volume of stack.node.findAll())
    if (volume instanceof Volume && volume.node.id.includes('-relay-'))
      volume.driverOpts = { type: 'tmpfs', device: 'tmpfs', o: 'size=16m' };
}
