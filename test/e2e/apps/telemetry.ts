import { App } from 'cdktf';
import { Telemetry } from '../../../examples/telemetry/telemetry';
import { HaproxyListener, HaproxyPair, Images, Secret } from '../../../lib';
import { engineImages } from '../../../scripts/engine-images';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies. */
export interface TelemetrySettings extends Place {
  readonly serverName: string;
  /** Contents of a file that can change without a broker restart. */
  readonly note: string;
  /** Whether two proxies without a VIP are in front, which send the PROXY protocol. @default false */
  readonly hasProxies?: boolean;
}

export function declare(app: App, settings: TelemetrySettings): void {
  const { prefix, subnet, serverName, note, hasProxies = false } = settings;
  // The lighter image that other tests use has no MQTT plugin.
  const { rabbitmq, proxy } = engineImages();
  const { stack, platform } = dockerStack(app, { prefix, subnet }, Images.onEngine({ rabbitmq, proxy }));
  const { cluster, analytics } = new Telemetry(stack, 'example', {
    platform,
    name: `${prefix}-rabbitmq`,
    readyTimeoutSeconds: 600,
    memoryMiB: 1024,
    certificates: 'certificates',
    serverName,
    groups: { north: ['device-7', 'device-8'], south: ['device-9'] },
    advanced: { rabbit: ['{own_note, "', Secret.fromFile('odd-secret'), '"} % a comment'] },
  });
  cluster.addFile('/etc/rabbitmq/own/note.txt', {
    text: note,
    owner: 'rabbitmq',
    mode: '0640',
    onChange: 'none',
  });
  cluster.addFile('/etc/rabbitmq/own/secret.txt', { secret: Secret.fromFile('odd-secret') });
  addOutputs(stack, {
    analytics: analytics.connectionUri(undefined, { vhost: 'north' }),
    ports: cluster.ports,
    addresses: cluster.nodes.map(({ address }) => address),
    password: cluster.administratorPassword.value,
  });
  if (!hasProxies) return;
  const mqtt = { targetPort: 8883, heartbeatSeconds: 0, maxConnections: 100 };
  const nodes = cluster.nodes.map(({ name }) => ({ name, address: `${name}.${prefix}-network` }));
  const pair = new HaproxyPair(stack, 'front', {
    platform,
    name: `${prefix}-front`,
    readyTimeoutSeconds: 240,
    floatingAddress: false,
    listeners: [
      HaproxyListener.amqp(cluster, { proxyProtocol: true, maxConnections: 100 }),
      HaproxyListener.amqp(cluster, { name: 'mqtt', ...mqtt }),
      HaproxyListener.amqp({ nodes, ready: cluster.ready }, { name: 'by-name', port: 8884, ...mqtt }),
    ],
  });
  addOutputs(stack, { proxies: pair.endpoints('amqp') });
}
