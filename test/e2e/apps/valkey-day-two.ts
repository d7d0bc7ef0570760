import { App } from 'cdktf';
import { HaproxyPair, Images, ValkeyReplication, ValkeyReplicationProps, ValkeyVersion } from '../../../lib';
import { useMemoryDisks } from './memory-disks';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings of a replication that a test changes from deploy to deploy. */
export interface ValkeyAppSettings
  extends Place, Pick<ValkeyReplicationProps, 'hosts' | 'memoryMiB' | 'settings' | 'downAfterMilliseconds'> {
  readonly images: Readonly<Record<string, string>>;
  /** @default the default series */
  readonly series?: string;
  /** If set, each volume is a tmpfs of this size. */
  readonly diskMiB?: number;
}

export function declare(app: App, all: ValkeyAppSettings): void {
  const { prefix, subnet, images, series, diskMiB, ...settings } = all;
  const { stack, platform } = dockerStack(app, { prefix, subnet }, Images.onEngine(images));
  const valkey = new ValkeyReplication(stack, 'valkey', {
    platform,
    name: `${prefix}-valkey`,
    memoryMiB: 128,
    ...(series !== undefined && { version: ValkeyVersion.of(series) }),
    ...settings,
  });
  const proxy = new HaproxyPair(stack, 'proxy', {
    platform,
    name: `${prefix}-proxy`,
    listeners: [valkey.primaryListener({ targetPort: 6379 })],
  });
  useMemoryDisks(stack, diskMiB);
  addOutputs(stack, {
    floating_address: proxy.floatingAddress,
    addresses: valkey.nodes.map(({ address }) => address).join(','),
    app_password: valkey.addUser('app', { keys: ['orders:*'], channels: ['events:*'] }).password.value,
    administrator_password: valkey.administratorPassword.value,
  });
}
