import { Volume } from '@cdktf/provider-docker/lib/volume';
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import { HaproxyListener, HaproxyPair, Notify, RabbitMqCluster, Secret } from '../../../lib';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs } from './stack';

/** Settings for RabbitMQ behind an HAProxy pair, with alerts that go to two chat robots. */
export interface MonitoredHosts extends MonitoredPlace {
  /** Changing this value replaces each broker's container. */
  readonly memoryMiB?: number;
  /** Paths of a certificate and its key, for an additional TLS listener of the HAProxy pair. */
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
    // Tolerate many missed adverts, so that the VIP does not move when the test machine is busy.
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
  // The relay's volume is a small tmpfs, so that a test can fill it.
  for (const volume of stack.node.findAll())
    if (volume instanceof Volume && volume.node.id.includes('-relay-'))
      volume.driverOpts = { type: 'tmpfs', device: 'tmpfs', o: 'size=16m' };
}
