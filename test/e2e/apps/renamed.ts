import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import { addOutputs } from './stack';

/** The construct ids that the rename test varies. */
export interface RenamedSettings {
  readonly prefix: string;
  readonly servers: Pick<brokers.SshPlatformProps, 'machines' | 'sshConfig'>;
  readonly platform: string;
  readonly cluster: string;
  /** @default there is no `Backup` */
  readonly backup?: string | undefined;
}

export function declare(app: App, settings: RenamedSettings): void {
  const stack = new TerraformStack(app, 'local');
  const platform = new brokers.SshPlatform(stack, settings.platform, settings.servers);
  const cache = new brokers.ValkeyReplication(stack, settings.cluster, {
    platform,
    downAfterMilliseconds: 5000,
    readyTimeoutSeconds: 240,
  });
  addOutputs(stack, { password: cache.addUser('app').password.value });
  if (settings.backup !== undefined)
    new brokers.Backup(stack, settings.backup, { of: [cache], to: brokers.Backup.folder('/var/backups') });
}
