import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Telemetry } from '../../examples/telemetry/telemetry';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { engineImages } from '../../scripts/engine-images';

/** Holds the settings that a test varies. */
export interface TelemetrySettings {
  readonly prefix: string;
  readonly subnet: string;
  readonly serverName: string;
  /** Text of a file that the broker needs no restart for. */
  readonly note: string;
}

const { prefix, subnet, serverName, note } = JSON.parse(
  readFileSync('settings.json', 'utf8'),
) as TelemetrySettings;
const app = new App();
const stack = new TerraformStack(app, 'local');
// The cheaper image of other tests lacks MQTT.
const { rabbitmq } = engineImages();
const platform = new DockerPlatform(stack, 'docker', {
  subnet,
  images: Images.onEngine({ rabbitmq }),
  networkName: `${prefix}-network`,
});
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
const value = analytics.connectionUri(undefined, { vhost: 'north' });
new TerraformOutput(stack, 'analytics', { value, sensitive: true, staticId: true });
new TerraformOutput(stack, 'ports', { value: cluster.ports, staticId: true });
app.synth();
