import { App, Fn, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Images } from '../../../lib/core/images';
import { defined } from '../../../lib/core/model/options';
import { Secret } from '../../../lib/core/secret';
import { DockerPlatform } from '../../../lib/docker/docker-platform';
import { ZooKeeperEnsemble, ZooKeeperEnsembleProps } from '../../../lib/zookeeper';

/** Settings of an ensemble that a test changes from deploy to deploy. */
export interface EnsembleSettings extends Pick<
  ZooKeeperEnsembleProps,
  'hosts' | 'addresses' | 'properties' | 'anonymousClients'
> {
  readonly prefix: string;
  readonly subnet: string;
  readonly image: string;
  /** Users besides `app`. Each has the output `NAME_password`. */
  readonly users?: readonly string[];
  /** Password of a further user, `guest`. */
  readonly guestPassword?: string | undefined;
  /** Paths of the certificate and its key. Terraform reads both, so that only the nodes can check them. */
  readonly pair?: { readonly certificate: string; readonly key: string } | undefined;
  readonly allowPlaintext?: boolean;
}

const {
  prefix,
  subnet,
  image,
  users = [],
  guestPassword,
  pair,
  allowPlaintext,
  ...settings
} = JSON.parse(readFileSync('settings.json', 'utf8')) as EnsembleSettings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet,
  images: Images.onEngine({ zookeeper: image }),
  networkName: `${prefix}-network`,
});
const tls = pair && {
  certificate: Secret.of(Fn.file(pair.certificate)),
  key: Secret.of(Fn.file(pair.key)),
  ...defined({ allowPlaintext }),
};
const ensemble = new ZooKeeperEnsemble(stack, 'zookeeper', {
  platform,
  name: `${prefix}-zookeeper`,
  readyTimeoutSeconds: 300,
  memoryMiB: 256,
  ...defined({ tls }),
  ...settings,
});
if (guestPassword !== undefined) {
  const password = Secret.of(Fn.base64decode(Buffer.from(guestPassword).toString('base64')));
  ensemble.addUser('guest', { password });
}
const passwords = ['app', ...users].map((name) => [
  `${name}_password`,
  ensemble.addUser(name).password.value,
]);
for (const [name, value] of Object.entries({
  connect_string: ensemble.connectString,
  administrator_password: ensemble.administratorPassword.value,
  ...(Object.fromEntries(passwords) as Record<string, string>),
}))
  new TerraformOutput(stack, name, { value, sensitive: true, staticId: true });
app.synth();
