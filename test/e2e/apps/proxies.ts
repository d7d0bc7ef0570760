import { App } from 'cdktf';
import { HaproxyListener, HaproxyPair, Images, IRabbitMqTarget, Secret } from '../../../lib';
import {
  LISTENERS,
  MACHINE,
  ProxiesSettings,
  PROXY_NAME,
  SERVER_NAME,
  SERVERS,
  SUBNET,
} from '../support/proxies-settings';
import { dockerStack } from './stack';

export function declare(app: App, settings: ProxiesSettings): void {
  const {
    prefix,
    image,
    certificate,
    clientAuthority,
    serverAuthority,
    readyTimeoutSeconds = 240,
  } = settings;
  const { stack, platform } = dockerStack(
    app,
    { prefix, subnet: SUBNET },
    Images.onEngine({ proxy: image }),
    'brokers',
  );

  const served = { authority: serverAuthority, serverName: SERVER_NAME };
  const plain: IRabbitMqTarget = { nodes: [{ name: 'mq-1', address: MACHINE }], amqpPort: SERVERS.plain };
  const both: IRabbitMqTarget = {
    ...plain,
    tls: { ...served, amqpPort: SERVERS.tls, only: false, clientCertificates: 'none' },
  };
  const only: IRabbitMqTarget = {
    ...plain,
    amqpPort: SERVERS.strict,
    managementPort: SERVERS.https,
    tls: { ...served, amqpPort: SERVERS.strict, only: true, clientCertificates: 'required' },
  };
  const tls = { certificate, key: Secret.fromVariable(stack, 'key'), serverName: PROXY_NAME };
  /** Keeps HAProxy below the limit on open files, which may be low on the Docker engine. */
  const few = { maxConnections: 100 };

  new HaproxyPair(stack, 'proxy', {
    platform,
    name: `${prefix}-proxy`,
    readyTimeoutSeconds,
    // Tolerate many missed adverts, so that the VIP does not move when the test machine is busy.
    vrrp: { missedAdverts: 30 },
    // With such a short drain time, a reload would show up as a closed connection.
    reloadDrainSeconds: 0.1,
    listeners: [
      HaproxyListener.amqp(only, few),
      HaproxyListener.management(only, few),
      HaproxyListener.amqps(both, few),
      HaproxyListener.amqps(plain, { ...few, name: 'ended', tls }),
      HaproxyListener.amqps(both, {
        ...few,
        name: 'verified',
        port: LISTENERS.verified,
        tls: { ...tls, clientAuthority },
      }),
      HaproxyListener.management(only, { ...few, name: 'pages', tls }),
    ],
  });
}
