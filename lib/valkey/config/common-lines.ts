import { secretPlaceholder } from '../../core/model/secrets/secret';
import { plainPortOf, VALKEY_PORTS, ValkeyRole } from '../ports';
import type { ReplicationSettings } from '../settings';
import { HOME } from './data-folder';

/** Name of the secret that servers and sentinels use with each other. */
export const INNER_PASSWORD = 'inner-password';
/** Stands for that secret in a file. */
export const INNER_PLACEHOLDER = secretPlaceholder(INNER_PASSWORD, 'raw');
/** Holds copies of the delivered files for the image's own user, whose name only the node knows. */
const COPIES = '/run/valkey';

/** Renders the lines that the files of a server and of a sentinel begin with. */
export function commonLines(role: ValkeyRole, { tls, logFormat }: ReplicationSettings): readonly string[] {
  const forClients = [
    `tls-port ${VALKEY_PORTS[role].tls}`,
    `tls-cert-file ${COPIES}/tls.pem`,
    `tls-key-file ${COPIES}/tls.pem`,
    `tls-auth-clients ${tls?.betweenNodes === undefined ? 'no' : 'optional'}`,
  ];
  const betweenNodes = [
    'tls-replication yes',
    `tls-client-cert-file ${COPIES}/node.pem`,
    `tls-client-key-file ${COPIES}/node.pem`,
    `tls-ca-cert-file ${COPIES}/node-authority.pem`,
  ];
  return [
    `port ${plainPortOf(role, tls)}`,
    ...(tls === undefined ? [] : forClients),
    ...(tls?.betweenNodes === undefined ? [] : betweenNodes),
    `dir ${HOME}`,
    `aclfile ${COPIES}/users.acl`,
    ...(logFormat === 'json' ? ['log-format json'] : []),
  ];
}
