import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { PolicyDefinition, QueueDefinition } from '../config/definitions';
import { patternWithout, wronglyMirrored } from '../mirroring';
import { RabbitMqVersion } from '../versions/version';
import { Declarations } from './declarations';
import { findHiddenKeys, formatKeys } from './hidden-keys';
import { PolicySubject } from './policy-index';
import { policyTargets } from './policy-keys';
import { QueueType } from './vhost';

const MIRRORING_KEYS = [
  'ha-mode',
  'ha-params',
  'ha-sync-mode',
  'ha-promote-on-shutdown',
  'ha-promote-on-failure',
  'queue-master-locator',
];
const IN_MEMORY = ['max-in-memory-length', 'max-in-memory-bytes'];
const STREAM_KEYS = ['max-age', 'stream-max-segment-size-bytes', 'initial-cluster-size'];
/**
 * Keys that make a broker ignore a whole policy for a type of queue. This holds in each series that does not
 * use the key for that type.
 * Source: `unsupported_policies` of the queue types in rabbitmq-server, and its issue 7350.
 */
const UNSUPPORTED_KEYS: Readonly<Record<QueueType, readonly string[]>> = {
  classic: [
    ...STREAM_KEYS,
    'delivery-limit',
    'dead-letter-strategy',
    'target-group-size',
    'queue-leader-locator',
  ],
  quorum: [...STREAM_KEYS, ...MIRRORING_KEYS, 'queue-mode'],
  stream: [
    ...MIRRORING_KEYS,
    ...IN_MEMORY,
    'expires',
    'message-ttl',
    'dead-letter-exchange',
    'dead-letter-routing-key',
    'dead-letter-strategy',
    'max-length',
    'overflow',
    'queue-mode',
    'delivery-limit',
    'target-group-size',
  ],
};

export function declaredExchange({ vhost, name }: Pick<PolicySubject, 'vhost' | 'name'>): PolicySubject {
  return { kind: 'exchange', vhost, name, scopes: ['all', 'exchanges'] };
}

/** Lists the exchanges, then the queues. */
export function listPolicySubjects(declarations: Declarations): readonly PolicySubject[] {
  return [
    ...declarations.exchangeList().map(declaredExchange),
    ...declarations.queueList().map(declaredQueue),
  ];
}

export function declaredQueue({
  vhost,
  name,
  arguments: values,
}: Pick<QueueDefinition, 'vhost' | 'name' | 'arguments'>): PolicySubject {
  const type = values['x-queue-type'] as QueueType;
  const own = type === 'stream' ? 'streams' : `${type}_queues`;
  return { kind: 'queue', vhost, name, scopes: ['all', 'queues', own], type };
}

/**
 * Checks that the policies take effect on every exchange and queue that they match.
 * @param subjectOf names a policy in an error
 * @param imported the items of files. Brokers have run with them, so they are not checked against each other
 * @throws ValidationError when two policies with the same priority match the same exchange or queue
 * @throws ValidationError when a key would make the broker ignore a policy for a queue, or its overflow
 */
export function assertApplied(
  declarations: Declarations,
  version: RabbitMqVersion,
  subjectOf: (policy: PolicyDefinition) => ErrorSubject,
  imported: ReadonlySet<object>,
): void {
  const policies = declarations.policyIndex();
  for (const item of listPolicySubjects(declarations)) {
    policies.assertFewCandidates(item, subjectOf);
    const [first, second] = policies
      .listMatchingPolicies(item)
      .filter((policy) => hasEffect(policy, item, version));
    if (first === undefined) continue;
    if (second?.priority === first.priority && !(imported.has(first) && imported.has(second))) {
      throw new ValidationError(
        subjectOf(second),
        `priority must differ from that of policy "${first.name}", got ${first.priority} for both, which match ${item.kind} ` +
          `"${item.name}": only one policy applies, so ${adviseOnTie(second, first)}`,
      );
    }
    if (imported.has(first) && imported.has(declarations.queue(item.vhost, item.name) ?? {})) continue;
    assertNotLeftOut(subjectOf(first), first, item, version);
    assertRejects(subjectOf(first), first, item);
  }
}

/** Says how `policy` can win without ending the mirroring or federation of `other`. */
function adviseOnTie(policy: PolicyDefinition, other: PolicyDefinition): string {
  const hidden = findHiddenKeys(policy.definition, other.definition);
  return hidden === undefined
    ? 'raise its priority or merge the two'
    : `copy the ${hidden.features} keys of "${other.name}" into its definition, and only then raise its priority: ` +
        formatKeys(hidden.keys);
}

/** Rejects an overflow that a quorum queue replaces by dropping its oldest message. */
function assertRejects(
  subject: ErrorSubject,
  { definition }: PolicyDefinition,
  { type, name }: PolicySubject,
): void {
  if (type !== 'quorum' || definition['overflow'] !== 'reject-publish-dlx') return;
  throw new ValidationError(
    subject,
    `overflow reject-publish-dlx is for classic queues only, got the quorum queue "${name}", which would drop ` +
      'its oldest messages: use reject-publish, or a pattern without that queue',
  );
}

/**
 * Returns whether a policy concerns this type of queue. Other policies are not expected to have an effect.
 */
function hasEffect(
  { definition }: PolicyDefinition,
  { type }: PolicySubject,
  version: RabbitMqVersion,
): boolean {
  if (type === undefined) return true;
  return Object.keys(definition).some((key) => policyTargets(key, version).includes(type));
}

/** Returns whether `key` makes a broker leave out the whole policy. */
export function isUnsupported(key: string, type: QueueType, version: RabbitMqVersion): boolean {
  if (type === 'classic' && IN_MEMORY.includes(key)) return version.isAtLeast(3, 12);
  return UNSUPPORTED_KEYS[type].includes(key) && !policyTargets(key, version).includes(type);
}

function assertNotLeftOut(
  subject: ErrorSubject,
  { pattern, definition }: PolicyDefinition,
  { type, name }: PolicySubject,
  version: RabbitMqVersion,
): void {
  if (type === undefined) return;
  const keys = Object.keys(definition);
  const wrong = keys.find((key) => isUnsupported(key, type, version));
  if (wrong === undefined) return;
  const lost = keys.filter((key) => policyTargets(key, version).includes(type)).join(', ');
  throw new ValidationError(
    subject,
    `${wrong} is not for a ${type} queue, got pattern ${JSON.stringify(pattern)} that also matches "${name}", which would not ` +
      `get ${lost} either: split the policy in two, or use a pattern without that queue`,
  );
}

/**
 * Rejects mirroring of quorum queues and streams: a broker would silently ignore the whole policy for them.
 */
export function assertMirrorable(
  declarations: Declarations,
  version: RabbitMqVersion,
  subjectOf: (policy: PolicyDefinition) => ErrorSubject,
  imported: ReadonlySet<object>,
): void {
  const queues = declarations.queueList();
  const own = queues.filter((queue) => !imported.has(queue));
  for (const policy of declarations.policyList()) {
    const queue = wronglyMirrored(policy, imported.has(policy) ? own : queues);
    if (queue === undefined) continue;
    const type = queue.arguments['x-queue-type'] as QueueType;
    const way = version.policiesByQueueType
      ? 'use applyTo classic_queues, or a pattern without it'
      : `use a pattern without it, e.g. ${JSON.stringify(patternWithout(policy.pattern, queue.name))}`;
    throw new ValidationError(
      subjectOf(policy),
      `ha-mode is for classic queues, got pattern ${JSON.stringify(policy.pattern)} that also matches the ${type} queue ` +
        `${JSON.stringify(queue.name)}: ${way}`,
    );
  }
}
