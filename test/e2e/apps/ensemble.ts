import { App, Fn } from 'cdktf';
import { Images, Secret, ZooKeeperEnsemble, ZooKeeperEnsembleProps } from '../../../lib';
import { omitUndefined } from '../../../lib/core/model/options/options';
import { useMemoryDisks } from './memory-disks';
import { addOutputs, dockerStack, Place, unreadPair } from './stack';

/** Settings of an ensemble that a test changes from deploy to deploy. */
export interface EnsembleSettings
  extends Place, Pick<ZooKeeperEnsembleProps, 'hosts' | 'addresses' | 'settings' | 'anonymousClients'> {
  readonly image: string;
  /** Users besides `app`. Each has the output `NAME_password`. */
  readonly users?: readonly string[];
  /** Password of an additional user, `guest`. */
  readonly guestPassword?: string | undefined;
  /**
   * Paths of the certificate and its key. Terraform reads both at apply time, so only the nodes check them.
   */
  readonly pair?: { readonly certificate: string; readonly key: string } | undefined;
  /** @default false: members get the minimum amount of memory */
  readonly defaultMemory?: boolean;
  /** If set, each volume is a tmpfs of this size. */
  readonly diskMiB?: number;
}

export function declare(app: App, all: EnsembleSettings): void {
  const { prefix, subnet, image, users = [], guestPassword, pair, ...rest } = all;
  const { defaultMemory = false, diskMiB, ...settings } = rest;
  const { stack, platform } = dockerStack(app, { prefix, subnet }, Images.onEngine({ zookeeper: image }));
  const tls = pair && unreadPair(pair);
  const ensemble = new ZooKeeperEnsemble(stack, 'zookeeper', {
    platform,
    name: `${prefix}-zookeeper`,
    readyTimeoutSeconds: 300,
    ...omitUndefined({ tls, memoryMiB: defaultMemory ? undefined : 256 }),
    ...settings,
  });
  useMemoryDisks(stack, diskMiB);
  if (guestPassword !== undefined) {
    const password = Secret.of(Fn.base64decode(Buffer.from(guestPassword).toString('base64')));
    ensemble.addUser('guest', { password });
  }
  for (const name of ['app', ...users])
    addOutputs(stack, { [`${name}_password`]: ensemble.addUser(name).password.value });
  addOutputs(stack, {
    connect_string: ensemble.connectString,
    administrator_password: ensemble.administratorPassword.value,
  });
}
