import { App, Fn, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Images } from '../../lib/core/images';
import { defined } from '../../lib/core/model/options';
import { Secret } from '../../lib/core/secret';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { HaproxyPair } from '../../lib/proxy/haproxy-pair';
import { ValkeyReplication } from '../../lib/valkey/replication';
import { ValkeyReplicationProps } from '../../lib/valkey/replication-props';
import { ValkeyUserOptions } from '../../lib/valkey/user';

/** Settings of a replication that a test changes from deploy to deploy. */
export interface ValkeyAppSettings extends Pick<
  ValkeyReplicationProps,
  'hosts' | 'settings' | 'downAfterMilliseconds'
> {
  readonly prefix: string;
  readonly subnet: string;
  readonly images: Readonly<Record<string, string>>;
  /** Rights of a further user, `guest`, who exists only with them. */
  readonly guest?: ValkeyUserOptions | undefined;
  /** Paths of the certificate and its key. Terraform reads both, so that only the nodes can check them. */
  readonly pair?: { readonly certificate: string; readonly key: string } | undefined;
}

const { prefix, subnet, images, guest, pair, ...settings } = JSON.parse(
  readFileSync('settings.json', 'utf8'),
) as ValkeyAppSettings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet,
  images: Images.onEngine(images),
  networkName: `${prefix}-network`,
});
const valkey = new ValkeyReplication(stack, 'valkey', {
  platform,
  name: `${prefix}-valkey`,
  memoryMiB: 128,
  ...defined({
    tls: pair && { certificate: Secret.of(Fn.file(pair.certificate)), key: Secret.of(Fn.file(pair.key)) },
  }),
  ...settings,
});
const proxy = new HaproxyPair(stack, 'proxy', {
  platform,
  name: `${prefix}-proxy`,
  listeners: [
    valkey.primaryListener({ targetPort: 6379 }),
    ...(pair === undefined ? [] : [valkey.primaryListener({ name: 'tls' })]),
  ],
});
for (const [name, value] of Object.entries({
  floating_address: proxy.floatingAddress,
  addresses: valkey.nodes.map(({ address }) => address).join(','),
  app_password: valkey.addUser('app', { keys: ['orders:*'], channels: ['events:*'] }).password.value,
  guest_password: guest === undefined ? '' : valkey.addUser('guest', guest).password.value,
  administrator_password: valkey.administratorPassword.value,
}))
  new TerraformOutput(stack, name, { value, sensitive: true, staticId: true });
app.synth();
