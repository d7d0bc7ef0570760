import { secretPlaceholder } from '../../core/model/secret';

/** Where servers and sentinels keep their data, each on a volume of its own. */
export const HOME = '/var/lib/valkey';
/** Name of the secret that servers and sentinels use with each other. */
export const INNER_PASSWORD = 'inner-password';
/** Stands for that secret in a file. */
export const INNER_PLACEHOLDER = secretPlaceholder(INNER_PASSWORD, 'raw');
/** Holds copies of the delivered files for the image's own user, whose name only the node knows. */
const COPIES = '/run/valkey';

/** Renders the lines that the files of a server and of a sentinel begin with. */
export function commonLines(
  ports: { readonly plain: number; readonly tls: number },
  hasTls: boolean,
): readonly string[] {
  const tls = [
    `tls-port ${ports.tls}`,
    `tls-cert-file ${COPIES}/tls.pem`,
    `tls-key-file ${COPIES}/tls.pem`,
    'tls-auth-clients no',
  ];
  return [`port ${ports.plain}`, ...(hasTls ? tls : []), `dir ${HOME}`, `aclfile ${COPIES}/users.acl`];
}
