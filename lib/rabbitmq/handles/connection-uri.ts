import { Lazy } from 'cdktf';
import { endpointAt, IFrontEnd } from '../../core/listener';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { has } from '../../core/model/option-kinds';
import { problemsIn } from '../../core/model/problems';
import { ISecret } from '../../core/model/secret';
import { ServedTls } from '../../core/model/tls';
import { isUnresolved } from '../../core/model/unresolved';
import { sensitive, uriEncoded } from '../../core/terraform/client-values';
import { percentEncoded } from '../config/amqp-uri';
import { OfferedTls } from '../links/link-tls';
import { assertCount } from '../numbers';
import { DeclarationOwner } from './handle';

/** Accepts client connections in front of the brokers, e.g. a `HaproxyPair` or a load balancer. */
export interface IAmqpFrontEnd extends IFrontEnd {
  /** Describes the TLS that clients of a listener must use. Returns undefined for a plain listener. */
  listenerTls?(listenerName: string): (Partial<ServedTls> & Pick<OfferedTls, 'ended'>) | undefined;
}

/** Parts of a connection URI. */
export interface ConnectionUriOptions {
  /** Name of the front end's listener. @default 'amqp' */
  readonly listener?: string;
  /** @default the one vhost in which the user has permissions */
  readonly vhost?: string;
  /**
   * Whether the scheme is `amqps`.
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
export function connectionUri(subject: ErrorSubject, connection: Connection): string {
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
  brokers.node.addValidation({ validate: () => problemsIn(vhost) });
  const userInfo =
    login === undefined ? '' : `${encoded(login.user)}:${encoded(login.password.value, true)}@`;
  const parameters = [
    ...(heartbeatSeconds === undefined ? [] : [`heartbeat=${heartbeatSeconds}`]),
    ...(login === undefined ? ['auth_mechanism=external'] : []),
  ];
  const query = parameters.length === 0 ? '' : `?${parameters.join('&')}`;
  const uri = (): string => `${tls ? 'amqps' : 'amqp'}://${userInfo}${endpoint}/${encoded(vhost())}${query}`;
  // The validation reports a problem without the stack trace that cdktf would add here.
  return Lazy.stringValue({
    produce: () => (problemsIn(vhost).length > 0 ? '' : sensitive(uri())),
  });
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
function encoded(text: string, isExpression = isUnresolved(text)): string {
  return isExpression ? uriEncoded(text) : percentEncoded(text);
}
