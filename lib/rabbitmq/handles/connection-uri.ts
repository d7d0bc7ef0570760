import { Annotations, ITerraformDependable, Lazy } from 'cdktf';
import { endpointAt, IFrontEnd } from '../../core/listener';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { has } from '../../core/model/options/option-kinds';
import { problemsIn } from '../../core/model/options/problems';
import { isUnresolved } from '../../core/model/options/unresolved';
import { ISecret } from '../../core/model/secrets/secret';
import { ServedTls } from '../../core/model/tls/tls';
import { availableAfter, sensitive, uriEncoded } from '../../core/terraform/expressions/client-values';
import { mayBeInCertificate, useServerName } from '../../core/tls/verified-endpoint';
import { percentEncoded } from '../config/amqp-uri';
import { OfferedTls } from '../links/link-tls';
import { assertCount } from '../numbers';
import { DeclarationOwner } from './handle';
import { IVhost } from '../declarations/vhost';

/** Accepts client connections in front of the brokers, e.g. a `HaproxyPair` or a load balancer. */
export interface IAmqpFrontEnd extends IFrontEnd {
  /** Describes the TLS that clients of a listener must use. Returns undefined for a plain listener. */
  listenerTls?(listenerName: string): (Partial<ServedTls> & Pick<OfferedTls, 'ended'>) | undefined;
}

/** Parts of a connection URI. */
export interface ConnectionUriOptions {
  /** Name of the front end's listener. @default 'amqp', or with `tls: true` 'amqps' if 'amqp' is plain */
  readonly listener?: string;
  /** @default the one vhost in which the user has permissions */
  readonly vhost?: IVhost | string;
  /**
   * Whether the scheme is `amqps`. Like `connect --tls`, `true` also selects the TLS listener, and uses the
   * certificate's `serverName` as the host. The address stays if you pass it as `host:port`, or if the URI
   * has TLS by default, unless synth finds that the certificate does not include that address.
   * @default what the front end says; otherwise true on port 5671 and for brokers without plain ports
   */
  readonly tls?: boolean;
  /**
   * 0 to 65,535, and 0 for none. Spring Boot cannot read a URI with it.
   * @default the brokers propose theirs
   */
  readonly heartbeatSeconds?: number;
}

/** Who connects to what. */
export interface Connection {
  readonly brokers: DeclarationOwner['brokers'];
  /** The step that creates the user. */
  readonly declared: ITerraformDependable;
  readonly front: IAmqpFrontEnd | string | undefined;
  readonly options: ConnectionUriOptions;
  /** Undefined for certificate authentication. */
  readonly login: { readonly user: string; readonly password: ISecret } | undefined;
  /** Called at synth, so that later grants are included. */
  readonly vhost: () => string;
}

const AMQPS_PORT = 5671;

/**
 * Creates a sensitive Terraform expression that follows RabbitMQ's "URI Specification".
 * @throws ValidationError for a bad front end or option, or certificate authentication that cannot succeed
 */
export function connectionUri(subject: ErrorSubject, given: Connection): string {
  const connection = selectTlsListener(given);
  const { brokers, options, login, vhost } = connection;
  const { heartbeatSeconds } = options;
  if (heartbeatSeconds !== undefined) assertCount(subject, 'heartbeatSeconds', heartbeatSeconds, 0, 65_535);
  const endpoint = endpointOf(subject, connection);
  const tls = options.tls ?? usesTls(connection, endpoint);
  // Only a front end may use TLS without this library knowing.
  if (connection.front === undefined && tls !== usesTls(connection, endpoint)) {
    throw new ValidationError(
      subject,
      `tls must match the brokers, got ${tls} for ${endpoint}, which ${tls ? 'has no TLS' : 'accepts only TLS'}: ` +
        'leave it out, or change the option tls of the brokers',
    );
  }
  if (login === undefined) assertCertificateLogin(subject, connection, tls);
  if (!tls && brokers.tls !== undefined && options.tls === undefined && options.listener === undefined) {
    Annotations.of(brokers).addWarning(
      `The connectionUri of user ${login?.user} is plaintext, although the brokers have TLS. ` +
        'Pass { tls: true }, or { tls: false } to keep it.',
    );
  }
  const host = options.tls === true ? nameEndpoint(connection, endpoint, connection === given) : endpoint;
  brokers.node.addValidation({ validate: () => problemsIn(vhost) });
  const userInfo =
    login === undefined ? '' : `${encodeUriPart(login.user)}:${encodeUriPart(login.password.value, true)}@`;
  const parameters = [
    ...(heartbeatSeconds === undefined ? [] : [`heartbeat=${heartbeatSeconds}`]),
    ...(login === undefined ? ['auth_mechanism=external'] : []),
  ];
  const query = parameters.length === 0 ? '' : `?${parameters.join('&')}`;
  const uri = (): string =>
    `${tls ? 'amqps' : 'amqp'}://${userInfo}${host}/${encodeUriPart(vhost())}${query}`;
  // The validation reports a problem without the stack trace that cdktf would add here.
  const value = Lazy.stringValue({ produce: () => (problemsIn(vhost).length > 0 ? '' : sensitive(uri())) });
  return availableAfter(given.declared, value);
}

/** Selects the listener `amqps` for `tls: true`, if the default listener is plain or missing. */
function selectTlsListener(connection: Connection): Connection {
  const { front, options } = connection;
  if (options.tls !== true || options.listener !== undefined) return connection;
  if (!has(front, 'listenerTls')) return connection;
  const listener = ['amqp', 'amqps'].find((name) => hasTlsListener(front as IAmqpFrontEnd, name));
  if (listener !== undefined)
    return listener === 'amqp' ? connection : { ...connection, options: { ...options, listener } };
  // Only a warning, because the listener may lead to TLS that this library does not know of.
  Annotations.of(connection.brokers).addWarning(
    'connectionUri has tls: true, but the front end has no TLS listener named amqp or amqps. ' +
      'Add one, or name yours with the option listener.',
  );
  return connection;
}

function hasTlsListener(front: IAmqpFrontEnd, name: string): boolean {
  const isMissing = problemsIn(() => front.endpoint(name)).length > 0;
  return !isMissing && front.listenerTls?.(name) !== undefined;
}

/** Puts the certificate's name into `endpoint`. Keeps an address that clients may already verify. */
function nameEndpoint({ brokers, front, options }: Connection, endpoint: string, wasTls: boolean): string {
  if (typeof front === 'string') return endpoint;
  const offered = front === undefined ? brokers.tls : front.listenerTls?.(options.listener ?? 'amqp');
  if (offered === undefined) return endpoint;
  const names = 'ended' in offered && offered.ended ? offered : { ...brokers.tls, ...offered };
  return wasTls && mayBeInCertificate(endpoint, names) ? endpoint : useServerName(endpoint, names);
}

/** @throws ValidationError where no broker would see the certificate of a client */
function assertCertificateLogin(subject: ErrorSubject, connection: Connection, tls: boolean): void {
  const { brokers, front, options } = connection;
  const reject = (problem: string): never => {
    throw new ValidationError(subject, `a passwordless user ${problem}`);
  };
  if (!tls) reject('must log in over TLS, got a plain port: name a listener with TLS');
  const listener = options.listener ?? 'amqp';
  if (typeof front === 'object' && front.listenerTls?.(listener)?.ended === true) {
    reject(
      `must present its certificate to the brokers, got listener ${listener}, which terminates TLS: ` +
        'name a listener that passes TLS through',
    );
  }
  if (brokers.tls?.clientCertificates === 'none') {
    reject(
      'logs in with a certificate, but the brokers do not ask for one: set tls.clientAuthority, ' +
        'or tls.clientCertificates in fromAttributes',
    );
  }
}

function endpointOf(subject: ErrorSubject, { brokers, front, options }: Connection): string {
  if (has(front, 'endpoint')) return endpointAt(subject, front as IAmqpFrontEnd, options.listener ?? 'amqp');
  if (options.listener !== undefined) {
    throw new ValidationError(
      subject,
      `listener needs a front end, got "${options.listener}" without one: leave it out`,
    );
  }
  if (front === undefined) {
    const { endpoint, tls } = brokers;
    const wantsTls = tls !== undefined && options.tls !== false;
    return wantsTls ? endpoint.replace(/\d+$/, String(tls.amqpPort)) : endpoint;
  }
  return endpointAt(subject, front, 'amqp');
}

function usesTls({ brokers: { tls }, front, options }: Connection, endpoint: string): boolean {
  if (typeof front === 'object' && front.listenerTls !== undefined)
    return front.listenerTls(options.listener ?? 'amqp') !== undefined;
  return tls?.only === true || endpoint.endsWith(`:${tls?.amqpPort ?? AMQPS_PORT}`);
}

/** Encodes a part of a URI. */
function encodeUriPart(text: string, isExpression = isUnresolved(text)): string {
  return isExpression ? uriEncoded(text) : percentEncoded(text);
}
