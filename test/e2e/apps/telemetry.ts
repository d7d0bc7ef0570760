import { App } from 'cdktf';
import { Telemetry } from '../../../examples/telemetry/telemetry';
import { Images, Secret } from '../../../lib';
import { engineImages } from '../../../scripts/engine-images';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies. */
export interface TelemetrySettings extends Place {
  readonly serverName: string;
  /** Contents of a file that can change without a broker restart. */
  readonly note: string;
}

export function declare(app: App, { prefix, subnet, serverName, note }: TelemetrySettings): void {
  // The lighter image that other tests use has no MQTT plugin.
  const { rabbitmq } = engineImages();
  const { stack, platform } = dockerStack(app, { prefix, subnet }, Images.onEngine({ rabbitmq }));
  const { cluster, analytics } = new Telemetry(stack, 'example', {
    platform,
    name: `${prefix}-rabbitmq`,
    readyTimeoutSeconds: 600,
    hosts: 1,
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
  });
}
