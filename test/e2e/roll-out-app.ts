import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { Images } from '../../lib/core/images';
import { GroupSpec } from '../../lib/core/model/host';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../lib/proxy/haproxy-pair';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/version';
import { Secret } from '../../lib/core/secret';
import { TerraformData } from '../../lib/core/terraform/terraform-data';
import { RollOutSettings } from './support/roll-out-deployment';
import { addDevices } from './support/devices';

const settings = JSON.parse(readFileSync('settings.json', 'utf8')) as RollOutSettings;
const { prefix, images, version } = settings;
const app = new App();
const stack = new TerraformStack(app, 'local');

if (settings.uncheckedLines !== undefined) {
  const lines = settings.uncheckedLines;
  // What synth would refuse, since it knows some settings of a broker.
  // eslint-disable-next-line @typescript-eslint/unbound-method -- called with its `this` below
  const place = DockerPlatform.prototype.place;
  DockerPlatform.prototype.place = function (this: DockerPlatform, spec: () => GroupSpec, after) {
    const changed = (): GroupSpec => ({
      ...spec(),
      hosts: spec().hosts.map((host) => ({
        ...host,
        services: host.services.map((service) => ({
          ...service,
          files: service.files.map((file) =>
            file.path.endsWith('-user.conf') ? { ...file, text: `${file.text}${lines.join('\n')}\n` } : file,
          ),
        })),
      })),
    });
    return place.call(this, changed, after);
  };
}

const platform = new DockerPlatform(stack, 'docker', {
  subnet: settings.subnet,
  images: Images.onEngine(images),
  networkName: `${prefix}-brokers`,
});
/** Another generation is another secret: one that has been rotated. */
const password = (name: string, generation: number): Secret =>
  Secret.generate(stack, `${name}-${generation}`);
const administrator = password('administrator', settings.administrator);
const cluster = new RabbitMqCluster(stack, 'rabbitmq', {
  platform,
  name: `${prefix}-rabbitmq`,
  version: RabbitMqVersion.of(version),
  hosts: settings.nodes,
  memoryMiB: settings.memoryMiB,
  administrator: { password: administrator },
  erlangCookie: password('cookie', settings.cookie),
  readyTimeoutSeconds: settings.readyTimeoutSeconds,
  ...(settings.diskFreeLimitMiB === undefined
    ? {}
    : { diskFreeLimit: { absoluteMiB: settings.diskFreeLimitMiB } }),
  ...(settings.lines === undefined ? {} : { extraLines: settings.lines }),
});
// One for each broker to lead.
for (const queue of ['orders', 'returns', 'stock']) cluster.addQueue(queue);
const passwords = Object.entries(settings.users).map(([name, generation]) => {
  const secret = password(name, generation);
  cluster.addUser(name, {
    password: secret,
    permissions: [{ vhost: '/', configure: '', write: '.*', read: '.*' }],
  });
  return [name, secret.value] as const;
});
const output = (name: string, value: unknown, sensitive = false): void => {
  new TerraformOutput(stack, name, { value, sensitive, staticId: true });
};
if (settings.proxies) {
  const pair = new HaproxyPair(stack, 'proxy', {
    platform,
    name: `${prefix}-proxy`,
    listeners: [HaproxyListener.amqp(cluster)],
  });
  output('amqp_endpoint', pair.endpoint('amqp'));
} else {
  output('amqp_endpoint', cluster.endpoints.join(','));
}
output('management_urls', cluster.managementUrls);
output('administrator_name', cluster.administratorName);
output('administrator_password', administrator.value, true);
output('user_passwords', Object.fromEntries(passwords), true);
if (settings.beside !== undefined) {
  new TerraformData(stack, 'beside', {
    triggersReplace: settings.beside,
    provisioners: [{ type: 'local-exec', command: 'sleep 1' }],
  });
}
addDevices(stack);
app.synth();
