import { TerraformStack } from 'cdktf';
import { Backup, ValkeyReplication } from '../../../lib';
import { StoredBackup } from '../../../lib/rollout/operator/backup/stored-backup';
import { PLATFORMS } from '../../core/terraform/platforms';

/** Declares the cluster `cache` on servers, with a generated backup key. */
export function addBackedUpCache(stack: TerraformStack): void {
  const cache = new ValkeyReplication(stack, 'cache', { platform: PLATFORMS.SSH(stack, 'servers') });
  new Backup(stack, 'backup', { of: [cache], to: Backup.folder('/mnt/backups') });
}

/** Its backups, the oldest first. */
export const BACKUPS: readonly StoredBackup[] = ['aaaaaaaa', 'bbbbbbbb'].map((id, index) => ({
  id,
  time: 1000 + index,
  bytes: 1,
  isOwn: true,
  isOfThisState: true,
  cluster: 'a'.repeat(32),
  format: '1',
  product: 'valkey',
  reason: 'schedule',
}));
