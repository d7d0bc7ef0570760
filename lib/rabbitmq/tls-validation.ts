import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { Annotations } from 'cdktf';
import { Construct } from 'constructs';
import { assertOneOf } from '../core/config/values';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { HostAlias } from '../core/model/host';
import { isDnsName } from '../core/model/names';
import { assertOptions } from '../core/model/options';
import { assertSecret } from '../core/model/secret';
import { TlsOptions } from '../core/model/tls';
import { isUnresolved } from '../core/model/unresolved';
import { OPTIONS } from './options.generated';
import { RabbitMqNodeTls, RabbitMqTls } from './tls-options';
import {
  assertCertificateNames,
  assertKeyFits,
  dateWarningOf,
  firstCertificateOf,
} from '../core/model/certificate';

/** Extended key usages `serverAuth` and `clientAuth`; see RFC 5280, 4.2.1.12. */
const BOTH_ENDS = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];

/**
 * Checks what a synth can know of `tls`. Warns of dates. Nodes refuse those, and check issuers and the rest.
 * @throws ValidationError for text that is no certificate, a key that does not fit, or a missing name
 */
export function assertTls(subject: ErrorSubject, tls: RabbitMqTls, nodes: readonly HostAlias[]): void {
  assertOptions(subject, tls, OPTIONS.RabbitMqTls, 'tls');
  const { serverName, clientAuthority, clientCertificates, betweenNodes } = tls;
  const certificate = pairOf(subject, 'tls', tls);
  if (clientAuthority !== undefined) firstCertificateOf(subject, 'tls.clientAuthority', clientAuthority);
  if (clientCertificates !== undefined) {
    assertOneOf(subject, 'tls.clientCertificates', clientCertificates, ['asked', 'required']);
    if (clientAuthority === undefined) {
      throw new ValidationError(
        subject,
        'tls.clientCertificates needs tls.clientAuthority, got none: give the certificate that signs those of clients',
      );
    }
  }
  if (serverName !== undefined && !isUnresolved(serverName) && !isDnsName(serverName) && !isIP(serverName)) {
    throw new ValidationError(
      subject,
      `tls.serverName must be one name or address, got ${JSON.stringify(serverName)}: write e.g. mq.example.com`,
    );
  }
  const way =
    serverName === undefined
      ? 'set tls.serverName to the name that clients connect to, or add the address of each node'
      : 'correct tls.serverName or the certificate';
  assertCertificateNames(subject, 'tls.certificate', certificate, serverNamesOf(tls, nodes), way);
  if (betweenNodes !== undefined) assertNodeTls(subject, betweenNodes, nodes);
}

/** Lists the names that the certificate for clients must have. */
export function serverNamesOf({ serverName }: RabbitMqTls, nodes: readonly HostAlias[]): readonly string[] {
  return serverName === undefined ? nodes.map(({ address }) => address) : [serverName];
}

function assertNodeTls(subject: ErrorSubject, tls: RabbitMqNodeTls, nodes: readonly HostAlias[]): void {
  assertOptions(subject, tls, OPTIONS.RabbitMqNodeTls, 'tls.betweenNodes');
  const certificate = pairOf(subject, 'tls.betweenNodes', tls);
  const names = nodes.map(({ name }) => name);
  const way = `make one with npx cdktf-brokers certificates server nodes ${names.join(' ')}`;
  assertCertificateNames(subject, 'tls.betweenNodes.certificate', certificate, names, way);
  // A certificate without this extension serves every purpose.
  const usages: readonly string[] | undefined = certificate?.keyUsage;
  if (usages === undefined || BOTH_ENDS.every((usage) => usages.includes(usage))) return;
  throw new ValidationError(
    subject,
    `tls.betweenNodes.certificate must have the usages serverAuth and clientAuth, got ${usages.join(', ')}: ${way}`,
  );
}

function pairOf(
  subject: ErrorSubject,
  option: string,
  { certificate, key, authority }: TlsOptions & { readonly authority?: string },
): X509Certificate | undefined {
  assertSecret(subject, `${option}.key`, key);
  if (authority !== undefined) firstCertificateOf(subject, `${option}.authority`, authority);
  const first = firstCertificateOf(subject, `${option}.certificate`, certificate);
  assertKeyFits(subject, option, first, key);
  const warning = dateWarningOf(`${option}.certificate`, certificate);
  if (warning !== undefined && Construct.isConstruct(subject)) Annotations.of(subject).addWarning(warning);
  return first;
}
