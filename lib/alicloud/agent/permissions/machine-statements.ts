/** What the RAM role of a machine may do. */
import { SecretReference } from '../../../core/model/secrets/secret-reference';
import { RoleAccess } from '../../../core/savable';
import { Statement } from './policy-document';

/** The folder in the image bucket that holds everything this package uploads. */
export const BUCKET_FOLDER = 'cdktf-brokers';
/** The objects of a restic repository. */
const REPOSITORY_OBJECTS = ['config', 'keys/*', 'index/*', 'snapshots/*', 'data/*', 'locks/*'];
const OSS_WRITE_ACTIONS = ['oss:PutObject', 'oss:DeleteObject', 'oss:AbortMultipartUpload', 'oss:ListParts'];

export function imageStatements(bucket: string): readonly Statement[] {
  return [
    { Effect: 'Allow', Action: ['oss:GetObject'], Resource: [`acs:oss:*:*:${bucket}/${BUCKET_FOLDER}/*`] },
  ];
}

/**
 * Allows writing the backups of `clusters`, and reading the encrypted ones of others for a restore.
 * Denies Terraform states, since a cluster may have the name of their folder.
 */
export function backupStatements(
  { bucket, prefix }: RoleAccess,
  clusters: readonly string[],
): readonly Statement[] {
  const whole = `acs:oss:*:*:${bucket}`;
  const folder = prefix === '' ? whole : `${whole}/${prefix}`;
  return [
    { Effect: 'Allow', Action: ['oss:ListObjects'], Resource: [whole] },
    {
      Effect: 'Allow',
      Action: ['oss:GetObject'],
      Resource: REPOSITORY_OBJECTS.map((each) => `${folder}/*/${each}`),
    },
    {
      Effect: 'Allow',
      Action: OSS_WRITE_ACTIONS,
      Resource: clusters.toSorted().map((name) => `${folder}/${name}/*`),
    },
    { Effect: 'Deny', Action: ['oss:*'], Resource: [`${whole}/*.tfstate*`] },
  ];
}

/** Allows fetching `secrets`. OOS keeps each encrypted parameter in a KMS secret named `oos/NAME`. */
export function secretStatements(secrets: readonly SecretReference[]): readonly Statement[] {
  const inKms = secrets.map(({ store, name, region = '*' }) =>
    name.startsWith('acs:kms:') ? name : `acs:kms:${region}:*:secret/${store === 'oos' ? 'oos/' : ''}${name}`,
  );
  const inOos = secrets.flatMap(({ store, name, region = '*' }) =>
    store === 'oos' ? [`acs:oos:${region}:*:secretparameter/${name}`] : [],
  );
  return Object.entries({ 'kms:GetSecretValue': inKms, 'oos:GetSecretParameter': inOos })
    .filter(([, names]) => names.length > 0)
    .map(([action, names]) => ({ Effect: 'Allow', Action: [action], Resource: [...new Set(names)].sort() }));
}
