import { isIPv4 } from 'node:net';
import { assertOneOf } from '../../core/config/values';
import { firstCertificateOf } from '../../core/model/certificate';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options';
import { assertSecret } from '../../core/model/secret';
import { ClientCertificates, TlsOptions } from '../../core/model/tls';
import { OPTIONS } from '../options.generated';
import { isDnsName } from '../../core/model/names';

/** TLS that a listener ends. A new certificate or key is a deploy that cuts no connection. */
export interface ListenerTls extends TlsOptions {
  /**
   * Name or address that clients connect to. A deploy refuses a certificate without it.
   * @default the certificate must have the floating address, or without one the address of each host
   */
  readonly serverName?: string;
  /** PEM certificates that verify `certificate`, for deploys and links. @default a public authority */
  readonly authority?: string;
  /** PEM certificates that verify those of clients. @default clients show none */
  readonly clientAuthority?: string;
  /** With `asked`, a client without a certificate is let in. @default 'required' with `clientAuthority` */
  readonly clientCertificates?: Exclude<ClientCertificates, 'none'>;
}

/** TLS that the servers of a listener speak. */
export interface ServerTls {
  /** PEM certificates that verify the servers. A listener that ends TLS needs them. @default none */
  readonly authority?: string;
  /**
   * DNS name in the servers' certificates.
   * @default a server's own name. For a server by address, any certificate of `authority` is taken
   */
  readonly serverName?: string;
  /** Probes make no handshake with servers that require a certificate. @default 'none' */
  readonly clientCertificates?: ClientCertificates;
}

/** Folder with the certificates and keys of all listeners. */
const TLS_FOLDER = '/etc/haproxy/tls';

/** Returns the paths of a listener's pair, of its issuers, and of the authorities of both sides. */
export function tlsPaths(
  listener: string,
): Readonly<Record<'pair' | 'issuers' | 'clients' | 'servers', string>> {
  const base = `${TLS_FOLDER}/${listener}`;
  return {
    pair: `${base}.pem`,
    issuers: `${base}.issuers`,
    clients: `${base}.clients.crt`,
    servers: `${base}.servers.crt`,
  };
}

/** Renders a path. While a deploy checks new files, the variable names their folder. */
function pathWord(path: string): string {
  return `"\${STAGED_FOLDER}${path}"`;
}

/** Renders the words of a `bind` line that end TLS. HAProxy takes TLS 1.2 and later. */
export function bindWords(listener: string, { clientAuthority, clientCertificates }: ListenerTls): string {
  const { pair, clients } = tlsPaths(listener);
  const own = `ssl crt ${pathWord(pair)}`;
  if (clientAuthority === undefined) return own;
  return `${own} ca-file ${pathWord(clients)} verify ${clientCertificates === 'asked' ? 'optional' : 'required'}`;
}

/** Renders the words of a `server` line that verify its certificate. HAProxy compares no addresses. */
export function verifyWords(listener: string, serverName: string | undefined): string {
  const chain = `verify required ca-file ${pathWord(tlsPaths(listener).servers)}`;
  return serverName === undefined ? chain : `${chain} verifyhost ${serverName}`;
}

/** @throws ValidationError for a key in plain text, a text that is no PEM, or a wrong server name */
export function assertListenerTls(subject: ErrorSubject, tls: ListenerTls): void {
  assertOptions(subject, tls, OPTIONS.ListenerTls, 'tls');
  const { certificate, key, serverName, authority, clientAuthority, clientCertificates } = tls;
  firstCertificateOf(subject, 'tls.certificate', certificate);
  assertSecret(subject, 'tls.key', key);
  assertServerName(subject, 'tls.serverName', serverName);
  if (authority !== undefined) firstCertificateOf(subject, 'tls.authority', authority);
  if (clientAuthority !== undefined) firstCertificateOf(subject, 'tls.clientAuthority', clientAuthority);
  if (clientCertificates === undefined) return;
  assertOneOf(subject, 'tls.clientCertificates', clientCertificates, ['asked', 'required']);
  if (clientAuthority !== undefined) return;
  throw new ValidationError(
    subject,
    'tls.clientCertificates needs tls.clientAuthority, got none: name the authority that verifies clients',
  );
}

/**
 * @param ended whether the listener ends TLS, and so is a client of the servers itself
 * @throws ValidationError also when the proxy could not verify the servers, or they would refuse it
 */
export function assertServerTls(subject: ErrorSubject, serverTls: ServerTls, ended: boolean): void {
  assertOptions(subject, serverTls, OPTIONS.ServerTls, 'serverTls');
  const { authority, serverName, clientCertificates = 'none' } = serverTls;
  assertOneOf(subject, 'serverTls.clientCertificates', clientCertificates, ['none', 'asked', 'required']);
  if (!ended) return;
  if (clientCertificates === 'required') {
    throw new ValidationError(
      subject,
      'tls must be left out before servers that require client certificates, which a proxy cannot pass on: ' +
        'let TLS pass through',
    );
  }
  if (authority === undefined) {
    throw new ValidationError(
      subject,
      'serverTls.authority must be given to end TLS before servers that speak it, got none: ' +
        'name the authority of the servers, even a public one, or leave tls out',
    );
  }
  firstCertificateOf(subject, 'serverTls.authority', authority);
  assertServerName(subject, 'serverTls.serverName', serverName);
}

/** @throws ValidationError for a name that no certificate can have */
export function assertServerName(subject: ErrorSubject, option: string, name: string | undefined): void {
  if (name === undefined || isDnsName(name) || isIPv4(name)) return;
  throw new ValidationError(
    subject,
    `${option} must be a DNS name or IPv4 address that is known at synth, got "${name}": write e.g. mq.example.com`,
  );
}
