import { readableFile } from '../core/model/hosts/server-service';
import { FileSpec } from '../core/model/hosts/service';
import {
  assertCertificateNames,
  assertKeyFits,
  dateWarningOf,
  firstCertificateOf,
} from '../core/model/tls/certificate';
import { ServedCertificate } from '../core/tls/served-certificate';
import { HaproxyListenerConfig } from './config/haproxy-config';
import { tlsPaths } from './config/haproxy-tls';

/** Returns whether any of `listeners` terminates TLS. */
export function endsTls(listeners: readonly HaproxyListenerConfig[]): boolean {
  return listeners.some(({ tls }) => tls !== undefined);
}

/**
 * Describes the certificates that `listeners` present.
 * @param address where clients reach this host
 * @throws ValidationError for a certificate that names another host, or a key that does not match
 */
export function listenerCertificates(
  listeners: readonly HaproxyListenerConfig[],
  address: string,
): readonly ServedCertificate[] {
  return listeners.flatMap(({ name, port, tls }): ServedCertificate[] => {
    if (tls === undefined) return [];
    const { certificate, key, authority, serverName = address } = tls;
    const subject = `listener ${name}`;
    const first = firstCertificateOf(subject, 'tls.certificate', certificate);
    const fix = 'use another certificate, or set tls.serverName to the name that clients connect to';
    assertCertificateNames(subject, 'tls.certificate', first, [serverName], fix);
    assertKeyFits(subject, 'tls', first, key);
    const { pair: path, issuers: authorityPath } = tlsPaths(name);
    return [
      {
        option: `tls of ${subject}`,
        certificate,
        key,
        authority,
        path,
        authorityPath,
        secretName: (part) => `tls-${part}-${name}`,
        onChange: 'reload',
        names: [serverName],
        ports: [port],
      },
    ];
  });
}

/** Renders the CA certificates with which `listeners` verify their clients and servers. */
export function caFiles(listeners: readonly HaproxyListenerConfig[]): readonly FileSpec[] {
  return listeners.flatMap(({ name, tls, serverTls }) => {
    if (tls === undefined) return [];
    const { clients, servers } = tlsPaths(name);
    return [...file(clients, tls.clientAuthority), ...file(servers, serverTls?.authority)];
  });
}

/** Lists a warning for each certificate of `listeners` that is not valid today, or expires soon. */
export function dateWarnings(listeners: readonly HaproxyListenerConfig[]): readonly string[] {
  return listeners.flatMap(({ name, tls }) =>
    tls === undefined ? [] : (dateWarningOf(`tls.certificate of listener ${name}`, tls.certificate) ?? []),
  );
}

function file(path: string, text: string | undefined): readonly FileSpec[] {
  return text === undefined
    ? []
    : [readableFile(path, `${text.trim().replaceAll('\r\n', '\n')}\n`, 'reload')];
}
