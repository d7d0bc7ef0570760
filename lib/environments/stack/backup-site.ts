import { Construct, IConstruct } from 'constructs';
import { Backup, BackupProps, BackupTarget } from '../../backup/index';
import { omitUndefined } from '../../core/model/options/options';
import { ServerGroup } from '../../core/server-group';
import { TargetSettings } from '../schema/backup-schema';
import { readNamedFile } from '../settings/named-file';
import { Site } from './site';

/**
 * Adds backups if the settings ask for them. Call it after the clusters, and before `addMonitoring`.
 * @param built the constructs whose clusters are backed up. Defaults to all in `scope`
 */
export function addBackup(
  scope: Construct,
  clusters: Site,
  built: readonly IConstruct[] = scope.node.findAll(),
): void {
  const { backup: own } = clusters.settings;
  if (own === undefined) return;
  const site = clusters.beside('backup');
  new Backup(scope, 'backup', {
    of: built.filter((each) => each instanceof ServerGroup),
    to: targetOf(site, own.to),
    ...omitUndefined({ every: own.every as BackupProps['every'], keep: own.keep }),
    ...(own.givenKey === true
      ? { key: site.givenSecret('key', 'Key of the backups') }
      : site.secret('key', 'key')),
  });
}

function targetOf(site: Site, to: TargetSettings): BackupTarget {
  if (to.kind === 'folder') return Backup.folder(to.path);
  const { bucket, prefix, region } = to;
  if (to.kind === 'oss') return Backup.oss(bucket, omitUndefined({ prefix, region, endpoint: to.endpoint }));
  const { endpoint, bucketInHost, authority: file } = to;
  const authority = file === undefined ? undefined : readNamedFile('backup.to.authority', file);
  return Backup.s3({
    endpoint,
    bucket,
    ...omitUndefined({ prefix, region, bucketInHost, authority }),
    accessKeyId: site.givenSecret('access-key-id', 'Access key of the backups'),
    secretAccessKey: site.givenSecret('secret-access-key', 'Secret of that access key'),
  });
}
