import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertTyped } from '../../core/model/options/option-tokens';
import { assertOptions, omitUndefined } from '../../core/model/options/options';
import { assertOneOf } from '../../core/model/options/values';
import { ParameterDefinition, QueueDefinition } from '../config/definitions';
import { ShovelAckMode, StaticShovelResource } from '../config/static-shovels';
import { assertEntityName, assertKnownName, assertText } from '../declarations/entity-name';
import { ShovelSide, shovelWait } from '../declarations/shovel-wait';
import { DEFAULT_VHOST, IVhost, resolveVhost } from '../declarations/vhost';
import { assertCount } from '../numbers';
import { OPTIONS } from '../options.generated';
import { ILinkedCluster, LinkEndpoint } from './link-endpoint';
import { Place, Route, samePlace } from './link-graph';

/** A queue of one end of a shovel. */
export interface ShovelQueue {
  /** Where the queue is. @default the cluster that has the shovel, in the shovel's vhost */
  readonly endpoint?: LinkEndpoint;
  /**
   * Name of a queue that exists. From RabbitMQ 4.0 a shovel waits for a missing queue; earlier versions
   * create it.
   */
  readonly queue: string;
}

/** An exchange of one end of a shovel. */
export interface ShovelExchange {
  /** Where the exchange is. @default the cluster that has the shovel, in the shovel's vhost */
  readonly endpoint?: LinkEndpoint;
  /**
   * Name of the exchange. A source must be in a cluster of this app, and be declared before the shovel. That
   * cluster gets the durable queue `shovel.CLUSTER.NAME`, which keeps the messages while the link is down.
   */
  readonly exchange: string;
  /**
   * Binding key at a source, or routing key at a destination.
   * @default '#' at a source, the message's own key at a destination
   */
  readonly routingKey?: string;
}

export type ShovelEnd = ShovelQueue | ShovelExchange;

/** Settings that dynamic and static shovels share. */
export interface StaticShovelOptions {
  /** Queue or exchange that the shovel takes messages from. */
  readonly source: ShovelEnd;
  /** Queue or exchange that the shovel publishes to. */
  readonly destination: ShovelEnd;
  /**
   * When a message is acknowledged to the source: after the destination's confirm, after sending, or at once.
   * Only `on-confirm` loses nothing when a link or a broker fails. It may deliver a message twice.
   * @default 'on-confirm'
   */
  readonly ackMode?: ShovelAckMode;
  /** Delay before reconnecting, at least 1. @default 5, RabbitMQ's own */
  readonly reconnectDelaySeconds?: number;
  /** Maximum number of messages in flight, 1 to 65535. @default 1000, RabbitMQ's own */
  readonly prefetchCount?: number;
  /** Adds the header `x-shovelled` with the route that a message took. @default false */
  readonly addForwardHeaders?: boolean;
}

/** Settings of a dynamic shovel. */
export interface ShovelOptions extends StaticShovelOptions {
  /** Vhost of the shovel, and of each end without an endpoint. @default '/' */
  readonly vhost?: IVhost | string;
  /**
   * Number of messages after which the shovel deletes itself. `queue-length` is the number at its start. The
   * next import of definitions brings the shovel back, so remove it from the stack when it is done.
   *
   * RabbitMQ does not retry such a shovel after a failed connection (rabbitmq/rabbitmq-shovel#61). Importing
   * the same definition does not restart it either.
   * Run `rabbitmqctl clear_parameter shovel NAME` first.
   * @default 'never'
   */
  readonly deleteAfter?: 'never' | 'queue-length' | number;
}

/** One end of a shovel, with its defaults filled in. */
export interface ResolvedEnd {
  readonly endpoint: LinkEndpoint;
  readonly resource: StaticShovelResource;
}

/** The source of a shovel. */
interface ResolvedSource extends ResolvedEnd {
  readonly resource: { readonly queue: string };
  /** The exchange that the queue was declared for. @default the user has named the queue */
  readonly boundTo?: { readonly exchange: string; readonly routingKey: string };
}

/** A checked shovel. */
export interface Shovel extends Required<Omit<ShovelOptions, 'source' | 'destination' | 'vhost'>> {
  readonly name: string;
  readonly vhost: string;
  readonly subject: ErrorSubject;
  readonly source: ResolvedSource;
  readonly destination: ResolvedEnd;
}

/** The URIs of both ends. */
export interface ShovelUris {
  readonly source: readonly string[];
  readonly destination: readonly string[];
}

export const ACK_MODES: readonly ShovelAckMode[] = ['on-confirm', 'on-publish', 'no-ack'];
/** AMQP 0-9-1 carries the prefetch count in two bytes. */
export const MAX_PREFETCH = 65_535;

/**
 * Checks a shovel and fills in its defaults.
 * @param kind begins the name of the queue for a source exchange
 * @throws ValidationError for a bad option, or identical source and destination
 */
export function resolveShovel(
  subject: ErrorSubject,
  own: ILinkedCluster,
  name: string,
  options: ShovelOptions,
  kind = 'shovel',
): Shovel {
  const vhost = resolveVhost(subject, options.vhost);
  const { ackMode = 'on-confirm', deleteAfter = 'never' } = options;
  assertKnownName(subject, 'name', name);
  assertKnownName(subject, 'vhost', vhost);
  assertOneOf(subject, 'ackMode', ackMode, ACK_MODES);
  const { reconnectDelaySeconds = 5, prefetchCount = 1000, addForwardHeaders = false } = options;
  // RabbitMQ's supervisor does not start a shovel again whose delay is 0.
  assertCount(subject, 'reconnectDelaySeconds', reconnectDelaySeconds, 1, 86_400);
  assertCount(subject, 'prefetchCount', prefetchCount, 1, MAX_PREFETCH);
  assertTyped(subject, { deleteAfter });
  if (typeof deleteAfter === 'number') {
    assertCount(subject, 'deleteAfter', deleteAfter, 1);
    if (ackMode === 'no-ack') {
      throw new ValidationError(
        subject,
        `deleteAfter ${deleteAfter} needs acknowledgements, got ackMode no-ack: use on-confirm`,
      );
    }
  }
  const { endpoint, resource } = resolveEnd(subject, 'source', vhost, options.source);
  const queue = [kind, own.clusterName, ...(vhost === DEFAULT_VHOST ? [] : [vhost]), name].join('.');
  const destination = resolveEnd(subject, 'destination', vhost, options.destination);
  const shovel: Shovel = {
    name,
    subject,
    vhost,
    source:
      'queue' in resource
        ? { endpoint, resource }
        : { endpoint, resource: { queue }, boundTo: { routingKey: '#', ...resource } },
    destination,
    ackMode,
    reconnectDelaySeconds,
    prefetchCount,
    addForwardHeaders,
    deleteAfter,
  };
  assertElsewhere(subject, shovelRoute(own, shovel));
  return shovel;
}

/**
 * Declares the queue of a source exchange. RabbitMQ's own queue would end with the shovel's connection.
 * @throws ValidationError for an exchange or a user that no cluster of this app has declared yet
 */
export function declareSourceQueue(own: ILinkedCluster, { subject, source }: Shovel): void {
  const { endpoint, resource, boundTo } = source;
  if (boundTo === undefined) return;
  const { vhost, user } = endpoint;
  const cluster = clusterOf(own, endpoint);
  if (cluster === undefined) {
    throw new ValidationError(
      subject,
      `source must be a queue on brokers that this app does not run, got exchange "${boundTo.exchange}", whose ` +
        'messages would be lost while the link is down: bind a durable queue to it there, and make that the source',
    );
  }
  assertDeclared(subject, 'source', own, { endpoint, resource: boundTo });
  const reader = user === cluster.administratorName ? undefined : user;
  if (reader !== undefined && !cluster.declarations.hasPermissions(reader, vhost)) {
    throw new ValidationError(
      subject,
      `user "${reader}" has no permissions in vhost "${vhost}" of cluster ${cluster.clusterName}: declare it before the shovel`,
    );
  }
  cluster.declareShovelQueue(
    { vhost, source: boundTo.exchange, routingKey: boundTo.routingKey, destination: resource.queue },
    reader,
  );
}

/** Returns the route of a shovel of the cluster `own`. */
export function shovelRoute(own: ILinkedCluster, { source, destination }: Shovel): Route {
  const place = ({ endpoint, resource }: ResolvedEnd): Place => {
    const [kind, name] =
      'queue' in resource ? (['queue', resource.queue] as const) : (['exchange', resource.exchange] as const);
    return { ...endpoint.brokers(own), vhost: endpoint.vhost, kind, name };
  };
  return { from: place({ ...source, resource: source.boundTo ?? source.resource }), to: place(destination) };
}

/**
 * Checks a shovel once everything is declared.
 * @throws ValidationError for a queue or exchange that a cluster of this app does not declare
 * @throws ValidationError for queues between which messages get lost
 */
export function assertShovelDeclared(own: ILinkedCluster, shovel: Shovel): void {
  const { subject, source, destination } = shovel;
  if (!own.declarations.hasVhost(shovel.vhost)) {
    throw new ValidationError(subject, `vhost "${shovel.vhost}" is not declared: call addVhost first`);
  }
  assertDeclared(subject, 'source', own, source);
  assertDeclared(subject, 'destination', own, destination);
  const from = queueOf(own, source);
  if (from?.arguments['x-queue-type'] === 'stream') {
    throw new ValidationError(
      subject,
      `source must not be a stream, got "${from.name}": after each reconnection a shovel skips to its end; use a queue`,
    );
  }
  assertNothingDropped(shovel, own, from, queueOf(own, destination));
}

/** Returns the runtime parameter. Source of the keys: the validators of a running 3.10.8 and 4.0.5. */
export function shovelParameter(own: ILinkedCluster, shovel: Shovel, uris: ShovelUris): ParameterDefinition {
  const { source, destination } = shovel;
  const wait = (side: ShovelSide, end: ResolvedEnd): Record<string, unknown> =>
    'queue' in end.resource ? shovelWait(own.version, side, queueOf(own, end)) : {};
  return {
    vhost: shovel.vhost,
    component: 'shovel',
    name: shovel.name,
    value: {
      'src-protocol': 'amqp091',
      'src-uri': uris.source,
      ...resourceSettings('src', source),
      ...wait('src', source),
      'src-prefetch-count': shovel.prefetchCount,
      'src-delete-after': shovel.deleteAfter,
      'dest-protocol': 'amqp091',
      'dest-uri': uris.destination,
      ...resourceSettings('dest', destination),
      ...wait('dest', destination),
      'dest-add-forward-headers': shovel.addForwardHeaders,
      'ack-mode': shovel.ackMode,
      'reconnect-delay': shovel.reconnectDelaySeconds,
    },
  };
}

function assertElsewhere(subject: ErrorSubject, { from, to }: Route): void {
  if (!samePlace(from, to)) return;
  throw new ValidationError(
    subject,
    `source and destination must differ, got ${from.kind} "${from.name}" of vhost "${from.vhost}" of one cluster for both: ` +
      'messages would loop forever',
  );
}

function resourceSettings(side: string, { resource }: ResolvedEnd): Record<string, string> {
  if ('queue' in resource) return { [`${side}-queue`]: resource.queue };
  return {
    [`${side}-exchange`]: resource.exchange,
    ...(resource.routingKey === undefined ? {} : { [`${side}-exchange-key`]: resource.routingKey }),
  };
}

function resolveEnd(subject: ErrorSubject, prop: string, vhost: string, end: ShovelEnd): ResolvedEnd {
  assertOptions(subject, end, OPTIONS.ShovelEnd, prop);
  const { endpoint = LinkEndpoint.local(vhost) } = end;
  if ('queue' in end === 'exchange' in end) {
    throw new ValidationError(
      subject,
      `${prop} must name a queue or an exchange, got ${'queue' in end ? 'both' : 'neither'}`,
    );
  }
  if ('queue' in end) {
    assertEntityName(subject, `${prop}.queue`, end.queue);
    return { endpoint, resource: { queue: end.queue } };
  }
  const { exchange, routingKey } = end;
  assertEntityName(subject, `${prop}.exchange`, exchange);
  if (routingKey !== undefined) assertText(subject, `${prop}.routingKey`, routingKey);
  return { endpoint, resource: { exchange, ...omitUndefined({ routingKey }) } };
}

/** Returns the cluster at an end, or undefined for an address. */
function clusterOf(own: ILinkedCluster, endpoint: LinkEndpoint): ILinkedCluster | undefined {
  return endpoint.remote ? endpoint.cluster : own;
}

function queueOf(own: ILinkedCluster, { endpoint, resource }: ResolvedEnd): QueueDefinition | undefined {
  if (!('queue' in resource)) return undefined;
  return clusterOf(own, endpoint)?.declarations.queue(endpoint.vhost, resource.queue);
}

function assertDeclared(
  subject: ErrorSubject,
  prop: string,
  own: ILinkedCluster,
  { endpoint, resource }: ResolvedEnd,
): void {
  const cluster = clusterOf(own, endpoint);
  if (cluster === undefined) return;
  const { declarations, clusterName } = cluster;
  const place = `vhost "${endpoint.vhost}" of cluster ${clusterName}`;
  if ('queue' in resource) {
    if (declarations.queue(endpoint.vhost, resource.queue) !== undefined) {
      assertPermissionToAsk(subject, `${prop}.queue "${resource.queue}"`, cluster, endpoint, resource.queue);
      return;
    }
    throw new ValidationError(
      subject,
      `${prop}.queue "${resource.queue}" is not declared in ${place}: call addQueue there (queues in YAML)`,
    );
  }
  if (declarations.hasExchange(endpoint.vhost, resource.exchange)) return;
  throw new ValidationError(
    subject,
    `${prop}.exchange "${resource.exchange}" is not declared in ${place}: call addExchange there first (exchanges in YAML)`,
  );
}

/** Checks that a shovel may declare its queue passively. It does so at both ends, and stops if that fails. */
function assertPermissionToAsk(
  subject: ErrorSubject,
  what: string,
  { version, declarations, clusterName, administratorName }: ILinkedCluster,
  { user, vhost }: LinkEndpoint,
  queue: string,
): void {
  if (user === undefined || user === administratorName || !version.permissionToAsk) return;
  // The endpoint reports a user that is undeclared or has no permissions at all.
  if (!declarations.hasPermissions(user, vhost) || declarations.hasPermissionOn(user, vhost, queue)) return;
  throw new ValidationError(
    subject,
    `${what} is not accessible to user "${user}" of cluster ${clusterName}: from RabbitMQ 4.3, a shovel needs a ` +
      'permission on its queue, so give the user one, such as write',
  );
}

/**
 * Rejects queues between which messages get lost. A full destination that rejects gives every message back to
 * the source. Until 4.2 a quorum queue counts that as a delivery, and drops the message at its limit.
 * Measured: 4.0.5 lost 500 of 500 messages, 4.3.6 lost none.
 */
function assertNothingDropped(
  shovel: Shovel,
  { version }: ILinkedCluster,
  from: QueueDefinition | undefined,
  to: QueueDefinition | undefined,
): void {
  const isBounded = (to?.arguments['x-max-length'] ?? to?.arguments['x-max-length-bytes']) !== undefined;
  const overflow = to?.arguments['x-overflow'];
  const rejects = overflow === undefined ? isBounded : String(overflow).startsWith('reject-publish');
  if (!rejects || from?.arguments['x-queue-type'] !== 'quorum' || shovel.ackMode !== 'on-confirm') return;
  if (!version.countsReturns) return;
  const limit = from.arguments['x-delivery-limit'];
  if (limit === undefined || limit === -1 || from.arguments['x-dead-letter-exchange'] !== undefined) return;
  throw new ValidationError(
    shovel.subject,
    `source.queue "${from.name}" drops a message after ${String(limit)} deliveries, and each rejection by the full destination ` +
      "counts as a delivery: remove the source queue's deliveryLimit, or give it a deadLetterExchange",
  );
}
