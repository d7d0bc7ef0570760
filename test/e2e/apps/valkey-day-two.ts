import { App } from 'cdktf';
import {
  HaproxyPair,
  Images,
  ValkeyReplication,
  ValkeyReplicationProps,
  ValkeyUserOptions,
} from '../../../lib';
import { defined } from '../../../lib/core/model/options';
import { useMemoryDisks } from './memory-disks';
import { addOutputs, dockerStack, Place, unreadPair } from './stack';

/** Settings of a replication that a test changes from deploy to deploy. */
export interface ValkeyAppSettings
  extends Place, Pick<ValkeyReplicationProps, 'hosts' | 'memoryMiB' | 'settings' | 'downAfterMilliseconds'> {
  readonly images: Readonly<Record<string, string>>;
  /** Permissions of an additional user, `guest`, who exists only if this is set. */
  readonly guest?: ValkeyUserOptions | undefined;
  /** Additional users by name. Each has the output `NAME_password`. */
  readonly users?: Readonly<Record<string, ValkeyUserOptions>>;
  /** If set, each volume is a tmpfs of this size. */
  readonly diskMiB?: number;
  /**
   * Paths of the certificate and its key. Terraform reads both at apply time, so only the nodes check them.
   */
  readonly pair?: { readonly certificate: string; readonly key: string } | undefined;
}

export function declare(app: App, all: ValkeyAppSettings): void {
  const { prefix, subnet, images, guest, pair, users = {}, diskMiB, ...settings } = all;
  const { stack, platform } = dockerStack(app, { prefix, subnet }, Images.onEngine(images));
  const valkey = new ValkeyReplication(stack, 'valkey', {
    platform,
    name: `${prefix}-valkey`,
    memoryMiB: 128,
    ...defined({
      tls: pair && unreadPair(pair),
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
  useMemoryDisks(stack, diskMiB);
  for (const [name, options] of Object.entries(users))
    addOutputs(stack, { [`${name}_password`]: valkey.addUser(name, options).password.value });
  addOutputs(stack, {
    floating_address: proxy.floatingAddress,
    addresses: valkey.nodes.map(({ address }) => address).join(','),
    app_password: valkey.addUser('app', { keys: ['orders:*'], channels: ['events:*'] }).password.value,
    guest_password: guest === undefined ? '' : valkey.addUser('guest', guest).password.value,
    administrator_password: valkey.administratorPassword.value,
  });
}
