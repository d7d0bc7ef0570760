import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import { addOutputs, Place } from './stack';

/** Settings that the backup tests vary. */
export interface SavedSettings extends Place {
  /** Read by the app of the previous release. */
  readonly product: 'valkey';
  /** The cluster's name without the prefix. */
  readonly name: string;
  readonly hosts: number;
  /** @default the default series */
  readonly series?: string;
  /** A folder, or the URL of an S3 service with the bucket `backups`. @default there is no `Backup` */
  readonly target?: string;
  /** The CA of that service, in PEM format. */
  readonly authority?: string;
  readonly keep?: number;
  /** Whether the key comes from the variable `backup_key`. @default the key is generated */
  readonly hasKey?: boolean;
}

/** The outputs of the stack. */
export interface SavedOutputs {
  readonly addresses: readonly string[];
  readonly administrator: string;
  /** Password of the user `app`. */
  readonly password: string;
}

/** Returns the backup target for a folder, or for the bucket `backups` of the S3 service at a URL. */
export function targetOf(stack: TerraformStack, target: string, authority?: string): brokers.BackupTarget {
  const variable = (id: string): brokers.Secret => brokers.Secret.fromVariable(stack, id);
  return target.startsWith('/')
    ? brokers.Backup.folder(target)
    : brokers.Backup.s3({
        ...{ endpoint: target, bucket: 'backups', prefix: 'brokers/prod' },
        ...(authority !== undefined && { authority }),
        ...{ accessKeyId: variable('access_key_id'), secretAccessKey: variable('secret_access_key') },
      });
}

export function declare(app: App, settings: SavedSettings): void {
  const { prefix, subnet, name, hosts, target, keep = 28 } = settings;
  const stack = new TerraformStack(app, 'local');
  const platform = new brokers.DockerPlatform(stack, 'docker', {
    subnet,
    networkName: `${prefix}-network`,
    removalPolicy: 'delete',
  });
  const props = { platform, name: `${prefix}-${name}`, hosts, downAfterMilliseconds: 5000 };
  const cluster = new brokers.ValkeyReplication(stack, 'it', {
    ...props,
    ...(settings.series !== undefined && { version: brokers.ValkeyVersion.of(settings.series) }),
  });
  const user = cluster.addUser('app');
  if (target !== undefined) {
    const to = targetOf(stack, target, settings.authority);
    const key = settings.hasKey === true ? { key: brokers.Secret.fromVariable(stack, 'backup_key') } : {};
    new brokers.Backup(stack, 'backup', { of: [cluster], to, every: '1d', keep, ...key });
  }
  addOutputs(stack, {
    addresses: cluster.nodes.map(({ address }) => address),
    administrator: cluster.administratorPassword.value,
    password: user.password.value,
  });
}
