import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { LIST, REQUIRED_OBJECT } from '../../core/model/options/option-kinds';
import { assertTyped } from '../../core/model/options/option-tokens';
import { assertKind, assertOptions, omitUndefined, OptionNames } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertOneOf } from '../../core/model/options/values';
import { ParameterDefinition, ParameterSettings, PolicyDefinition } from '../config/definitions';
import { ShovelAckMode } from '../config/static-shovels';
import { assertEntityName, assertKnownName, assertKnownText } from '../declarations/entity-name';
import { patternMatches } from '../declarations/pattern';
import { IVhost, resolveVhost } from '../declarations/vhost';
import { assertCount, MAX_MILLISECONDS } from '../numbers';
import { OPTIONS } from '../options.generated';
import { RabbitMqVersion } from '../versions/version';
import { ILinkedCluster, LinkEndpoint } from './link-endpoint';
import { sameBrokers } from './link-graph';
import { ACK_MODES, MAX_PREFETCH } from './shovel';

/** Type of the queue in which an upstream keeps messages until a federated exchange fetches them. */
export type FederationQueueType = 'classic' | 'quorum';

/** Settings of an upstream. A policy chooses the exchanges and queues that fetch from it. */
export interface UpstreamOptions {
  /** Vhost of the exchanges and queues that fetch. @default '/' */
  readonly vhost?: IVhost | string;
  /** The upstream cluster. */
  readonly endpoint: LinkEndpoint;
  /** Name of the exchange at the upstream. @default the same name as here */
  readonly exchange?: string;
  /** Name of the queue at the upstream. @default the same name as here */
  readonly queue?: string;
  /**
   * Maximum number of links that a message of an exchange may cross, at least 1. Sites that all fetch from
   * each other need 1.
   * A ring of n sites needs n - 1. A message never returns to a cluster that it has passed.
   * @default 1
   */
  readonly maxHops?: number;
  /** Maximum number of messages in flight, 1 to 65535. @default 1000, RabbitMQ's own */
  readonly prefetchCount?: number;
  /** Delay before reconnecting, at least 1. @default 5, RabbitMQ's own */
  readonly reconnectDelaySeconds?: number;
  /**
   * When a message is acknowledged to the upstream. Only `on-confirm` loses nothing when a link fails.
   * @default 'on-confirm'
   */
  readonly ackMode?: ShovelAckMode;
  /**
   * Downtime of the link after which the upstream deletes its queue for a federated exchange, messages
   * included.
   * @default never: the upstream keeps everything until its disk is full
   */
  readonly expiresMilliseconds?: number;
  /**
   * Time after which the upstream drops messages that a federated exchange has not fetched.
   * @default never
   */
  readonly messageTtlMilliseconds?: number;
  /**
   * Type of the upstream's queue for a federated exchange. A classic queue is unavailable while its node is
   * down.
   * To change the type later, delete the queue first.
   * @default 'quorum', before RabbitMQ 3.13 'classic'
   */
  readonly queueType?: FederationQueueType;
  /** Keeps `user-id` of messages, which the upstream has checked. @default false */
  readonly trustUserId?: boolean;
}

const UPSTREAM_OPTIONS: OptionNames<UpstreamOptions> = {
  ...OPTIONS.UpstreamOptions,
  endpoint: REQUIRED_OBJECT,
};

/** A checked upstream. */
export interface Upstream {
  readonly name: string;
  readonly subject: ErrorSubject;
  readonly vhost: string;
  readonly endpoint: LinkEndpoint;
  /** Names at the upstream, where they differ from the names here. */
  readonly names: Readonly<Partial<Record<'exchange' | 'queue', string>>>;
  readonly settings: ParameterSettings;
}

/** A checked set of upstreams. */
export interface UpstreamSet {
  readonly name: string;
  readonly subject: ErrorSubject;
  readonly vhost: string;
  readonly upstreams: readonly string[];
}

/** The set that every vhost has: all its upstreams. */
const ALL = 'all';
const POLICY_KEYS = [
  'federation-upstream',
  'federation-upstream-set',
  'federation-upstream-pattern',
] as const;

/**
 * Checks an upstream and fills in its defaults.
 * @throws ValidationError for a bad option, or an upstream that is the cluster itself
 */
export function resolveUpstream(
  subject: ErrorSubject,
  cluster: ILinkedCluster,
  name: string,
  options: UpstreamOptions,
): Upstream {
  assertOptions(subject, options, UPSTREAM_OPTIONS);
  const vhost = resolveVhost(subject, options.vhost);
  const { endpoint, exchange, queue, maxHops = 1 } = options;
  assertKnownName(subject, 'name', name);
  assertKnownName(subject, 'vhost', vhost);
  assertElsewhere(subject, cluster, vhost, endpoint);
  if (exchange !== undefined) assertEntityName(subject, 'exchange', exchange);
  if (queue !== undefined) assertEntityName(subject, 'queue', queue);
  const { prefetchCount = 1000, reconnectDelaySeconds = 5, ackMode = 'on-confirm' } = options;
  assertCount(subject, 'maxHops', maxHops, 1, 255);
  assertCount(subject, 'prefetchCount', prefetchCount, 1, MAX_PREFETCH);
  assertCount(subject, 'reconnectDelaySeconds', reconnectDelaySeconds, 1, 86_400);
  assertOneOf(subject, 'ackMode', ackMode, ACK_MODES);
  const { expiresMilliseconds, messageTtlMilliseconds } = options;
  if (expiresMilliseconds !== undefined) {
    assertCount(subject, 'expiresMilliseconds', expiresMilliseconds, 1, MAX_MILLISECONDS);
  }
  if (messageTtlMilliseconds !== undefined) {
    assertCount(subject, 'messageTtlMilliseconds', messageTtlMilliseconds, 0, MAX_MILLISECONDS);
  }
  const names = omitUndefined({ exchange, queue });
  const settings: ParameterSettings = {
    'max-hops': maxHops,
    'prefetch-count': prefetchCount,
    'reconnect-delay': reconnectDelaySeconds,
    'ack-mode': ackMode,
    'trust-user-id': options.trustUserId ?? false,
    // By default a stopped link deletes its queue at the upstream, with the messages in it.
    // From 4.3 on, that happens whenever its broker drains or stops.
    'resource-cleanup-mode': 'never',
    ...names,
    ...omitUndefined({ expires: expiresMilliseconds, 'message-ttl': messageTtlMilliseconds }),
    ...queueType(subject, cluster.version, options.queueType),
  };
  return { name, subject, vhost, endpoint, names, settings };
}

/**
 * Checks a set of upstreams.
 * @throws ValidationError for a bad name, the reserved name `all`, an empty list or a repeated upstream
 */
export function resolveUpstreamSet(
  subject: ErrorSubject,
  name: string,
  upstreams: readonly string[],
  within: IVhost | string | undefined,
): UpstreamSet {
  const vhost = resolveVhost(subject, within);
  assertKind(subject, 'upstreams', { ...LIST, required: true }, upstreams);
  assertEntityName(subject, 'name', name);
  assertEntityName(subject, 'vhost', vhost);
  if (name === ALL) {
    throw new ValidationError(
      subject,
      'name must not be "all", the set of all upstreams that every vhost has: choose another name, or use it as it is',
    );
  }
  if (upstreams.length === 0)
    throw new ValidationError(subject, 'upstreams must name at least one upstream, got none');
  const twice = upstreams.find((upstream, index) => upstreams.indexOf(upstream) !== index);
  if (twice !== undefined) throw new ValidationError(subject, `upstream "${twice}" is named twice`);
  return { name, subject, vhost, upstreams: [...upstreams] };
}

/** Returns the runtime parameter of an upstream. Source of the keys: the validator of a running 4.0.5. */
export function upstreamParameter(upstream: Upstream, uris: readonly string[]): ParameterDefinition {
  const { vhost, name, settings } = upstream;
  return { vhost, component: 'federation-upstream', name, value: { uri: uris, ...settings } };
}

export function upstreamSetParameter({ vhost, name, upstreams }: UpstreamSet): ParameterDefinition {
  const value = upstreams.map((upstream) => ({ upstream }));
  return { vhost, component: 'federation-upstream-set', name, value };
}

/**
 * Checks that policies, sets and upstreams belong together.
 * @param subjectOf names a policy in an error
 * @throws ValidationError for a reference to an unknown upstream, or an upstream or set that no policy uses
 */
export function assertFederated(
  upstreams: readonly Upstream[],
  sets: readonly UpstreamSet[],
  policies: readonly PolicyDefinition[],
  subjectOf: (policy: PolicyDefinition) => ErrorSubject,
): void {
  for (const set of sets) {
    for (const name of set.upstreams) assertKnown(set.subject, upstreams, set.vhost, name);
  }
  const used = new Set<Upstream | UpstreamSet>();
  for (const policy of policies) {
    for (const item of listUsedUpstreams(subjectOf(policy), policy, upstreams, sets)) used.add(item);
  }
  for (const item of [...upstreams, ...sets]) {
    if (used.has(item)) continue;
    const key = 'upstreams' in item ? 'federation-upstream-set' : 'federation-upstream';
    throw new ValidationError(
      item.subject,
      `a federation without a policy does nothing: call addPolicy with { '${key}': '${item.name}' } for the exchanges or ` +
        'queues that fetch from it',
    );
  }
}

/** Lists the upstreams that a policy names directly, by a pattern or through a set. */
export function upstreamsOf(
  { vhost, definition }: PolicyDefinition,
  upstreams: readonly Upstream[],
  sets: readonly UpstreamSet[],
): readonly Upstream[] {
  const [name, set, pattern] = POLICY_KEYS.map((key) => definition[key]);
  const members =
    sets.find((candidate) => candidate.vhost === vhost && candidate.name === set)?.upstreams ?? [];
  return upstreams.filter(
    (upstream) =>
      upstream.vhost === vhost &&
      (upstream.name === name ||
        set === ALL ||
        members.includes(upstream.name) ||
        (pattern !== undefined &&
          !isUnresolved(String(pattern)) &&
          patternMatches(String(pattern), upstream.name))),
  );
}

/** Lists the upstreams and the set that a policy uses. */
function listUsedUpstreams(
  subject: ErrorSubject,
  policy: PolicyDefinition,
  upstreams: readonly Upstream[],
  sets: readonly UpstreamSet[],
): readonly (Upstream | UpstreamSet)[] {
  const { vhost, definition } = policy;
  const keys = POLICY_KEYS.filter((key) => definition[key] !== undefined);
  const [key, other] = keys;
  if (key === undefined) return [];
  if (other !== undefined) {
    throw new ValidationError(subject, `${key} and ${other} exclude each other: keep one`);
  }
  const value = String(definition[key]);
  assertKnownText(subject, key, value, 'it is checked against what is declared');
  if (key === 'federation-upstream') return [assertKnown(subject, upstreams, vhost, value)];
  const found = upstreamsOf(policy, upstreams, sets);
  if (key === 'federation-upstream-pattern') {
    if (found.length > 0) return found;
    const here = upstreams.filter((upstream) => upstream.vhost === vhost);
    throw new ValidationError(subject, `${key} "${value}" matches no upstream${suggestUpstreams(here)}`);
  }
  if (value === ALL) {
    if (found.length > 0) return found;
    throw new ValidationError(
      subject,
      `${key} all is empty: call addUpstream (needs TypeScript) in vhost "${vhost}"`,
    );
  }
  const set = sets.find((candidate) => candidate.vhost === vhost && candidate.name === value);
  if (set === undefined) {
    throw new ValidationError(
      subject,
      `${key} "${value}" is not declared in vhost "${vhost}": call addUpstreamSet (needs TypeScript), or use all`,
    );
  }
  return [set, ...found];
}

function assertKnown(
  subject: ErrorSubject,
  upstreams: readonly Upstream[],
  vhost: string,
  name: string,
): Upstream {
  const here = upstreams.filter((upstream) => upstream.vhost === vhost);
  const found = here.find((upstream) => upstream.name === name);
  if (found !== undefined) return found;
  throw new ValidationError(
    subject,
    `upstream "${name}" is not declared in vhost "${vhost}"${suggestUpstreams(here)}`,
  );
}

function suggestUpstreams(upstreams: readonly Upstream[]): string {
  if (upstreams.length === 0) return ': call addUpstream (needs TypeScript)';
  return `: call addUpstream (needs TypeScript), or use one of ${upstreams.map(({ name }) => `"${name}"`).join(', ')}`;
}

function assertElsewhere(
  subject: ErrorSubject,
  own: ILinkedCluster,
  vhost: string,
  endpoint: LinkEndpoint,
): void {
  const same = sameBrokers(LinkEndpoint.local(vhost).brokers(own), endpoint.brokers(own));
  if (same && endpoint.vhost === vhost) {
    throw new ValidationError(
      subject,
      `endpoint must be another cluster or vhost, got vhost "${vhost}" of the cluster itself`,
    );
  }
  if (!same && endpoint.cluster?.clusterName === own.clusterName) {
    throw new ValidationError(
      subject,
      `federated clusters must have different names, got ${own.clusterName} for both: federation detects loops by ` +
        'cluster name, and would drop the messages',
    );
  }
}

function queueType(
  subject: ErrorSubject,
  version: RabbitMqVersion,
  asked: FederationQueueType | undefined,
): ParameterSettings {
  assertTyped(subject, { queueType: asked });
  if (version.quorumFederationQueues) return { 'queue-type': asked ?? 'quorum' };
  if (asked !== 'quorum') return {};
  throw new ValidationError(
    subject,
    `queueType quorum comes with RabbitMQ 3.13, got version ${version.toString()}: use classic`,
  );
}
