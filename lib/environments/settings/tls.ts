import { omitUndefined } from '../../core/model/options/options';
import { ServerTlsOptions } from '../../core/model/tls/tls';
import { Secret } from '../../core/secret';
import { ClusterSettings } from '../schema/cluster-schema';
import { EnvironmentSettings } from '../schema/settings-schema';
import { expandTls } from '../schema/tls-schema';
import { fetchedSecret } from '../stack/secrets';
import { existingFile, readNamedFile } from './named-file';

/** Lists a missing certificate, and the private keys that are neither in a file nor fetched by the nodes. */
export function listTlsProblems(
  own: ClusterSettings,
  { secrets, machines }: EnvironmentSettings,
): readonly string[] {
  const tls = expandTls(own.tls);
  if (tls?.certificate === undefined) {
    const isNeeded = (['key', 'authority', 'betweenNodes'] as const).some(
      (name) => tls?.[name] !== undefined,
    );
    return isNeeded ? ['tls.certificate: is missing: name its PEM file, or write tls: true'] : [];
  }
  if (secrets !== 'generated') return [];
  const fetched = machines === undefined ? ', or set secrets to kms or oos' : '';
  return Object.entries({ tls, 'tls.betweenNodes': tls.betweenNodes })
    .filter(([, files]) => files !== undefined && files.key === undefined)
    .map(([path]) => `${path}.key: is missing: name its PEM file${fetched}`);
}

/**
 * Reads the certificates of a cluster. Terraform reads the keys, or the nodes fetch them.
 * @param secretPrefix begins the names of the cluster's secrets in KMS or OOS
 * @param path of the setting `tls`, for messages
 */
export function readTls(
  own: ClusterSettings,
  settings: EnvironmentSettings,
  secretPrefix: string,
  path: string,
): ServerTlsOptions | undefined {
  const tls = expandTls(own.tls);
  if (tls === undefined) return undefined;
  const { certificate, key, authority, serverName, plain, betweenNodes } = tls;
  if (certificate === undefined) return omitUndefined({ serverName, plain });
  const read = (setting: string, file: string): string => readNamedFile(`${path}.${setting}`, file);
  const findKey = (setting: string, file: string | undefined, secret: string): Secret =>
    (file === undefined ? fetchedSecret(settings, `${secretPrefix}-${secret}`) : undefined) ??
    Secret.fromFile(existingFile(`${path}.${setting}`, file ?? ''));
  return {
    certificate: read('certificate', certificate),
    key: findKey('key', key, 'tls-key'),
    ...omitUndefined({
      authority: authority === undefined ? undefined : read('authority', authority),
      serverName,
      plain,
      betweenNodes: betweenNodes && {
        certificate: read('betweenNodes.certificate', betweenNodes.certificate),
        key: findKey('betweenNodes.key', betweenNodes.key, 'node-tls-key'),
        authority: read('betweenNodes.authority', betweenNodes.authority),
      },
    }),
  };
}
