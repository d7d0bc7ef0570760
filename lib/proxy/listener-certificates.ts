import {
  assertCertificateNames,
  assertKeyFits,
  dateWarningOf,
  CERTIFICATE_FORM,
  firstCertificateOf,
} from '../core/model/certificate';
import { ISecret, secretPlaceholder } from '../core/model/secret';
import { PRIVATE_KEY_FORM, SecretForm } from '../core/model/secret-form';
import { renewableName } from '../core/model/secret-name';
import { FileSpec, ServiceSecret } from '../core/model/service';
import { TlsOptions } from '../core/model/tls';
import { HaproxyListenerConfig } from './config/haproxy-config';
import { TLS_FOLDER, tlsPaths } from './config/haproxy-tls';

/** Tells whether one of `listeners` ends TLS. */
export function endsTls(listeners: readonly HaproxyListenerConfig[]): boolean {
  return listeners.some(({ tls }) => tls !== undefined);
}

/**
 * Renders the certificates of `listeners`, and the list of names that `proxy-certificates` expects in them.
 * @param address where clients reach this host
 * @throws ValidationError for a certificate that names another host, or a key that does not fit
 */
export function certificateFiles(
  listeners: readonly HaproxyListenerConfig[],
  address: string,
): readonly FileSpec[] {
  if (!endsTls(listeners)) return [];
  for (const listener of listeners) assertPair(listener, address);
  const names = listeners.flatMap(({ name, tls }) =>
    tls === undefined ? [] : [`${name} ${tls.serverName ?? address}`],
  );
  return [...listeners.flatMap(filesOf), file(`${TLS_FOLDER}/names`, names, '0644')];
}

/** Lists a warning for each certificate of `listeners` that is not valid today. */
export function dateWarnings(listeners: readonly HaproxyListenerConfig[]): readonly string[] {
  return listeners.flatMap(({ name, tls }) =>
    tls === undefined ? [] : (dateWarningOf(`tls.certificate of listener ${name}`, tls.certificate) ?? []),
  );
}

/** Lists the keys of `listeners`, and their certificates that are secrets. */
export function certificateSecrets(listeners: readonly HaproxyListenerConfig[]): readonly ServiceSecret[] {
  return listeners.flatMap(({ name, tls }) =>
    tls === undefined ? [] : pairOf(name, tls).filter((part) => typeof part !== 'string'),
  );
}

/** Lists certificate and key, each as a text or a secret. */
function pairOf(listener: string, { certificate, key }: TlsOptions): readonly (string | ServiceSecret)[] {
  const named = (part: string, secret: ISecret, form: SecretForm): ServiceSecret => ({
    name: renewableName(`tls-${part}-${listener}`, secret),
    secret,
    form,
  });
  return [
    typeof certificate === 'string' ? certificate : named('certificate', certificate, CERTIFICATE_FORM),
    named('key', key, PRIVATE_KEY_FORM),
  ];
}

function assertPair({ name, tls }: HaproxyListenerConfig, address: string): void {
  if (tls === undefined) return;
  const subject = `listener ${name}`;
  const certificate = firstCertificateOf(subject, 'tls.certificate', tls.certificate);
  const way = 'use another certificate, or set tls.serverName to the name that clients connect to';
  assertCertificateNames(subject, 'tls.certificate', certificate, [tls.serverName ?? address], way);
  assertKeyFits(subject, 'tls', certificate, tls.key);
}

function filesOf({ name, tls, serverTls }: HaproxyListenerConfig): readonly FileSpec[] {
  if (tls === undefined) return [];
  const { pair, clients, servers } = tlsPaths(name);
  const { clientAuthority } = tls;
  const parts = pairOf(name, tls).map((part) =>
    typeof part === 'string' ? part : secretPlaceholder(part.name, 'raw'),
  );
  return [
    // Certificate and key share a file, so that one rename replaces both.
    file(pair, parts, '0600'),
    ...(clientAuthority === undefined ? [] : [file(clients, [clientAuthority], '0644')]),
    ...(serverTls?.authority === undefined ? [] : [file(servers, [serverTls.authority], '0644')]),
  ];
}

function file(path: string, parts: readonly string[], mode: string): FileSpec {
  const text = parts.map((part) => `${part.trim().replaceAll('\r\n', '\n')}\n`).join('');
  return { path, text, mode, owner: 'root', onChange: 'reload' };
}
