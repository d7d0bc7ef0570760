import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import { addOutputs, Place } from './stack';

/** Holds what the tests of backups vary. */
export interface SavedSettings extends Place {
  /** The app of the previous release reads this. */
  readonly product: 'valkey';
  /** Follows the prefix in the name of the cluster. */
  readonly name: string;
  readonly hosts: number;
  /** A folder, or the URL of an S3 service with the bucket `backups`. @default there is no `Backup` */
  readonly target?: string;
  readonly keep?: number;
  /** Whether the variable `backup_key` has the key. @default it is generated */
  readonly hasKey?: boolean;
}

/** Describes the outputs of the stack. */
export interface SavedOutputs {
  readonly addresses: readonly string[];
  readonly administrator: string;
  /** Is the password of the user `app`. */
  readonly password: string;
}

/** Describes a folder, or the bucket `backups` of the S3 service at a URL. */
export function targetOf(stack: TerraformStack, target: string): brokers.BackupTarget {
  const variable = (id: string): brokers.Secret => brokers.Secret.fromVariable(stack, id);
  return target.startsWith('/')
    ? brokers.Backup.folder(target)
    : brokers.Backup.s3({
        ...{ endpoint: target, bucket: 'backups', prefix: 'brokers/prod' },
        ...{ accessKeyId: variable('access_key_id'), secretAccessKey: variable('secret_access_key') },
      });
}

export function declare(app: App, settings: SavedSettings): void {
  const { prefix, subnet, name, hosts, target, keep = 28 } = settings;
  const stack = new TerraformStack(app, 'local');
  const platform = new brokers.DockerPlatform(stack, 'docker', { subnet, networkName: `${prefix}-network` });
  const props = { platform, name: `${prefix}-${name}`, hosts, downAfterMilliseconds: 5000 };
  const cluster = new brokers.ValkeyReplication(stack, 'it', props);
  const user = cluster.addUser('app');
  if (target !== undefined) {
    const to = targetOf(stack, target);
    const key = settings.hasKey === true ? { key: brokers.Secret.fromVariable(stack, 'backup_key') } : {};
    new brokers.Backup(stack, 'backup', { of: [cluster], to, every: '1d', keep, ...key });
  }
  addOutputs(stack, {
    addresses: cluster.nodes.map(({ address }) => address),
    administrator: cluster.administratorPassword.value,
    password: user.password.value,
  });
}
