import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join, resolve } from 'node:path';
import { ValidationError } from '../core/model/errors';
import { isDnsName } from '../core/model/names';
import { Authority, authorityIn } from './authority';
import { writePair } from './openssl';
import { PairFiles, pairIn, replacePair } from './pair-folder';

export const DEFAULT_DAYS = 365;
/** A new authority lasts some days longer. */
const MOST_DAYS = 3650;
/** Longest common name, see RFC 5280, appendix A. */
const MOST_NAME_BYTES = 64;

/** A certificate to issue. */
export interface CertificateOrder {
  /** Folder of the authority and of all that it issues. */
  readonly folder: string;
  /** Common name of the certificate. It also names the folder of the pair. */
  readonly name: string;
  /** How long the certificate is valid, 1 to 3650. @default 365 */
  readonly days?: number;
}

/** A certificate to issue for servers. */
export interface ServerCertificateOrder extends CertificateOrder {
  /** Names and IP addresses that clients connect to. A name may begin with `*.`. */
  readonly hosts: readonly string[];
}

/** Where an issued certificate, its key and its authority lie. All paths are absolute. */
export interface IssuedCertificate extends PairFiles {
  readonly authority: Authority;
  readonly validUntil: Date;
}

/**
 * Issues a certificate with a new key for servers, which may also show it to each other as clients.
 * Replaces an earlier pair of that name. Makes the authority where there is none.
 * @throws ValidationError for a bad order; Error when openssl or the authority fails
 */
export function issueServerCertificate(order: ServerCertificateOrder): IssuedCertificate {
  if (order.hosts.length === 0) {
    throw new ValidationError(
      'certificates',
      'a server needs at least one host, got none: add the names and addresses that clients connect to',
    );
  }
  const names = [...new Set(order.hosts.map(alternativeName))];
  return issue('servers', order, [
    'extendedKeyUsage = serverAuth, clientAuth',
    `subjectAltName = ${names.join(', ')}`,
  ]);
}

/**
 * Issues a certificate with a new key for a client, as `issueServerCertificate` does for servers.
 * @throws ValidationError for a bad order; Error when openssl or the authority fails
 */
export function issueClientCertificate(order: CertificateOrder): IssuedCertificate {
  return issue('clients', order, ['extendedKeyUsage = clientAuth']);
}

function issue(kind: string, order: CertificateOrder, extensions: readonly string[]): IssuedCertificate {
  const { name, days = DEFAULT_DAYS } = order;
  assertOrder(order.folder, name, days);
  const authority = authorityIn(resolve(order.folder), days);
  const folder = join(resolve(order.folder), kind, folderName(name));
  let validTo = '';
  replacePair(folder, (draft) => {
    writePair(draft, {
      commonName: name,
      days,
      bits: 2048,
      issuer: authority,
      extensions: [
        'basicConstraints = critical, CA:FALSE',
        'keyUsage = critical, digitalSignature, keyEncipherment',
        'authorityKeyIdentifier = keyid',
        ...extensions,
      ],
    });
    ({ validTo } = new X509Certificate(readFileSync(pairIn(draft).certificate)));
  });
  return { ...pairIn(folder), authority, validUntil: new Date(validTo) };
}

function assertOrder(folder: string, name: string, days: number): void {
  if (folder === '') throw new ValidationError('certificates', 'folder must be a path, got ""');
  if (!/^(?!\s)\P{C}+(?<!\s)$/u.test(name) || Buffer.byteLength(name) > MOST_NAME_BYTES) {
    throw new ValidationError(
      'certificates',
      `name must have 1 to ${MOST_NAME_BYTES} bytes, no control character and no blank at an end, ` +
        `got ${JSON.stringify(name)}`,
    );
  }
  if (!Number.isInteger(days) || days < 1 || days > MOST_DAYS) {
    throw new ValidationError(
      'certificates',
      `days must be a whole number from 1 to ${MOST_DAYS}, got ${days}`,
    );
  }
}

function alternativeName(host: string): string {
  if (isIP(host) !== 0 && !host.includes('%')) return `IP:${host}`;
  // The wildcard stands for one label.
  if (isDnsName(host.replace(/^\*\./, 'a.'))) return `DNS:${host.toLowerCase()}`;
  throw new ValidationError(
    'certificates',
    `a host must be an IP address or a name in ASCII, got ${JSON.stringify(host)}: ` +
      'give each as a word of its own, without scheme or port',
  );
}

/** Escapes as in a URL whatever a path would read as more than a name. */
function folderName(name: string): string {
  return name.replace(/^\.|[^\w.@-]/gu, (character) =>
    Buffer.from(character).toString('hex').toUpperCase().replace(/../g, '%$&'),
  );
}
