/** Delivers certificates to a service, and makes every deploy check them with the script `certificates`. */
import {
  CERTIFICATE_LIST_PATH,
  ChangeEffect,
  FileSpec,
  NODE_CERTIFICATE_PATH,
  SCRIPTS_DIRECTORY,
  ServiceSpec,
} from '../model/hosts/service';
import { ISecret, secretPlaceholder } from '../model/secrets/secret';
import { PRIVATE_KEY_FORM } from '../model/secrets/secret-form';
import { renewableName } from '../model/secrets/secret-name';
import { CERTIFICATE_FORM, certificatesIn, knownChainOf } from '../model/tls/certificate';
import { AUTHORITY_SECRET } from '../model/tls/client-tls';
import { PLAIN_PORTS_FILE } from '../model/tls/plain-ports';
import { NodeTls, ResolvedTls } from '../model/tls/tls';

/** Path of the CA certificate for inter-node traffic. */
export const NODE_CA_PATH = '/etc/ssl/brokers/node-authority.pem';

/**
 * What the check requires besides a valid server certificate:
 * - `client`: hosts also present it as clients.
 * - `mutual`: hosts verify each other with it, including in the middle of a roll-out.
 * - `java`: Java must be able to read its key.
 * - `authority`: it is a CA certificate without a key, which verifies clients.
 */
export type CertificateTrait = 'client' | 'mutual' | 'java' | 'authority';

/** A certificate and key that a service presents. They share one file, so a single rename replaces both. */
export interface ServedCertificate {
  /** The option that error messages name, e.g. `tls.betweenNodes`. */
  readonly option: string;
  readonly certificate: string | ISecret;
  /** @default none, for the trait `authority` */
  readonly key?: ISecret;
  /** Verifies `certificate`. @default no issuer is verified */
  readonly authority?: string | undefined;
  readonly path: string;
  /** @default `path` with `-authority` before its extension */
  readonly authorityPath?: string;
  /** Names the secret of the certificate or of the key. @default `tls-certificate` and `tls-key` */
  readonly secretName?: (part: 'certificate' | 'key') => string;
  /** User who may read the files. @default 'root' */
  readonly owner?: string;
  readonly onChange: ChangeEffect;
  /** @default none */
  readonly traits?: readonly CertificateTrait[];
  /** Names and addresses that the certificate must include. @default none */
  readonly names?: readonly string[];
  /** Names and addresses that only cause a warning if they are missing. @default none */
  readonly wantedNames?: readonly string[];
  /** Ports that present the certificate. */
  readonly ports: readonly number[];
  /** Those of `ports` that expect the PROXY protocol. @default none */
  readonly proxiedPorts?: readonly number[];
  /** The option `tls` of a cluster, if this is its certificate for clients. @default it is another one */
  readonly ofCluster?: Pick<ResolvedTls, 'plain' | 'generated' | 'betweenNodes'>;
}

/** Describes the certificate for client connections. Without `serverName`, clients expect `addresses`. */
export function clientCertificate(
  tls: ResolvedTls,
  addresses: readonly string[],
): Omit<ServedCertificate, 'path' | 'onChange' | 'ports'> {
  const { certificate, key, authority, serverName } = tls;
  const names = serverName === undefined ? { wantedNames: addresses } : { names: [serverName] };
  return { option: 'tls', certificate, key, authority, ...names, ofCluster: tls };
}

/** Describes the certificate for inter-node traffic. */
export function interNodeCertificate(
  tls: NodeTls,
  served: Pick<ServedCertificate, 'ports' | 'onChange' | 'traits' | 'owner'>,
): ServedCertificate {
  return {
    ...tls,
    ...served,
    option: 'tls.betweenNodes',
    path: NODE_CERTIFICATE_PATH,
    secretName: (part) => `tls-node-${part}`,
    traits: ['client', 'mutual', ...(served.traits ?? [])],
  };
}

/** Adds certificates, and their check, to the service on the host at `address`. */
export function withCertificates(
  service: ServiceSpec,
  address: string,
  pairs: readonly ServedCertificate[],
): ServiceSpec {
  if (pairs.length === 0) return service;
  // A record outlives the container where the service has a disk.
  const records = service.volumes[0]?.mountPath ?? '/etc/brokers/in-service';
  const list = pairs.map((pair) => `${lineOf(pair, address, records)}\n`).join('');
  const shownAs = { 'certificates in use': list.replace(/\|.*\n/g, ' ').trim() };
  const cluster = pairs.find(({ ofCluster }) => ofCluster)?.ofCluster;
  return {
    ...service,
    ...(cluster && cluster.plain === undefined && { closesPlainPorts: true }),
    files: [
      ...service.files,
      ...(cluster === undefined ? [] : [PLAIN_PORTS_FILE]),
      ...pairs.flatMap(filesOf),
      // This mode keeps a deploy from delivering the list before the check.
      { path: CERTIFICATE_LIST_PATH, text: list, mode: '0444', owner: 'root', onChange: 'none', shownAs },
    ],
    secrets: [...service.secrets, ...pairs.flatMap(secretsOf), ...listAuthoritySecrets(cluster)],
    operations: { ...service.operations, certificates: [`${SCRIPTS_DIRECTORY}/certificates`] },
  };
}

/** Returns the paths of a certificate file and of its CA certificate. */
export function pathsOf(pair: ServedCertificate): readonly string[] {
  return pair.authority === undefined ? [pair.path] : [pair.path, caPathOf(pair)];
}

function caPathOf({ path, authorityPath }: ServedCertificate): string {
  return authorityPath ?? path.replace(/\.pem$/, '-authority.pem');
}

function lineOf(pair: ServedCertificate, address: string, records: string): string {
  const { option, path, traits = [], names = [], wantedNames = [], ports, proxiedPorts = [] } = pair;
  return [
    option,
    path,
    `${records}${path.slice(path.lastIndexOf('/')).replace(/\.pem$/, '.crt')}`,
    pathsOf(pair)[1] ?? '',
    traits.join(' '),
    [...names, ...wantedNames.filter((name) => !names.includes(name)).map((name) => `?${name}`)].join(' '),
    address,
    ports.map((port) => (proxiedPorts.includes(port) ? `+${port}` : port)).join(' '),
  ].join('|');
}

function filesOf(pair: ServedCertificate): readonly FileSpec[] {
  const { certificate, key, authority, path, owner = 'root', onChange, traits = [] } = pair;
  const parts = [
    typeof certificate === 'string'
      ? certificatesIn(certificate)
      : secretPlaceholder(nameOf(pair, 'certificate', certificate), 'chain'),
    ...missingIssuers(pair),
    ...(key === undefined ? [] : [secretPlaceholder(nameOf(pair, 'key', key), 'key')]),
  ];
  const own: FileSpec = { path, text: `${parts.join('\n')}\n`, mode: '0400', owner, onChange };
  if (authority === undefined) return [own];
  const text = `${certificatesIn(authority)}\n`;
  // Only the check reads the CA of a client-facing certificate. Erlang reads the inter-node CA only at
  // startup.
  const effect = traits.includes('mutual') ? 'restart' : 'none';
  return [own, { ...own, path: caPathOf(pair), text, onChange: effect }];
}

/** Finds intermediates in `authority` that are missing from the chain. A client has only the root. */
function missingIssuers({ certificate, authority }: ServedCertificate): string[] {
  const chain = [...knownChainOf(certificate)];
  const given = chain.length;
  const intermediates = knownChainOf(authority ?? '').filter((each) => each.subject !== each.issuer);
  // The loop also visits the issuers that it adds.
  for (const issued of chain) {
    if (chain.some((other) => issued.checkIssued(other))) continue;
    chain.push(...intermediates.filter((other) => issued.checkIssued(other)).slice(0, 1));
  }
  return chain.slice(given).map((each) => each.toString().trim());
}

function secretsOf(pair: ServedCertificate): ServiceSpec['secrets'] {
  const { certificate, key } = pair;
  return [
    ...(typeof certificate === 'string'
      ? []
      : [{ name: nameOf(pair, 'certificate', certificate), secret: certificate, form: CERTIFICATE_FORM }]),
    ...(key === undefined ? [] : [{ name: nameOf(pair, 'key', key), secret: key, form: PRIVATE_KEY_FORM }]),
  ];
}

/** Nodes cannot trust each other while only some have a new CA. */
function listAuthoritySecrets({
  generated,
  betweenNodes,
}: ServedCertificate['ofCluster'] = {}): ServiceSpec['secrets'] {
  if (generated === undefined) return [];
  const onChange = betweenNodes === undefined ? 'none' : 'full-stop';
  return [{ name: AUTHORITY_SECRET, secret: generated.authority, form: CERTIFICATE_FORM, onChange }];
}

function nameOf({ secretName }: ServedCertificate, part: 'certificate' | 'key', secret: ISecret): string {
  return renewableName(secretName?.(part) ?? `tls-${part}`, secret);
}
