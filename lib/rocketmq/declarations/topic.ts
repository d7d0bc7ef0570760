import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions, omitUndefined } from '../../core/model/options/options';
import { assertInteger } from '../../core/model/options/values';
import { removalOf, RemovalOptions } from '../../core/model/product/removal-policy';
import { OPTIONS } from '../options.generated';
import { assertTopicName } from './names';

/**
 * The messages that a topic accepts: plain, ordered within a message group, delayed, or transactional.
 * `MIXED` accepts all kinds, since RocketMQ 4 applications send them to one topic.
 *
 * Only the first broker group takes the messages of a `FIFO` topic, so that they keep their order when a
 * master changes, or when `groups` does. More broker groups thus add no throughput. A grant on it makes a
 * consumer group `ordered`. A `MIXED` topic uses all broker groups, and keeps no order when a master changes.
 *
 * A broker abandons an open transaction after 15 unanswered checks, 30 s apart. It asks gRPC producers only
 * on `TRANSACTION` and `MIXED` topics.
 *
 * Sends to a `FIFO` topic fail while the first group has no master. With fixed masters, that lasts until the
 * master is back. Through a proxy, a `FIFO` topic rejects the ordered sends of remoting clients.
 */
export type RocketMqTopicType = 'NORMAL' | 'FIFO' | 'DELAY' | 'TRANSACTION' | 'MIXED';

const TYPES: readonly RocketMqTopicType[] = ['NORMAL', 'FIFO', 'DELAY', 'TRANSACTION', 'MIXED'];
/** Bits of a permission; see `PermName` of RocketMQ. */
const PERMISSIONS = { 'read-write': 6, 'read-only': 4, 'write-only': 2 } as const;
const MAX_QUEUES = 1024;

/**
 * Settings of a topic. The defaults apply to a new topic. An existing one keeps its values for the options
 * that you leave out or remove, and a deploy verifies the others on every broker.
 *
 * While a broker is down, a deploy still gives the others `retentionHours`, users, ACLs, and the settings of
 * existing topics and consumer groups. Deploy again when it is back.
 */
export interface RocketMqTopicOptions extends RemovalOptions {
  /** After a change, the proxies reject new messages of the previous type. @default 'NORMAL' */
  readonly type?: RocketMqTopicType;
  /**
   * Queues in each broker group, 1 to 1024. This many consumers of a group can share the work.
   * After a decrease, the surplus queues take no new messages but still deliver their old ones.
   * A change moves the message groups of a `FIFO` topic to other queues, so consume its backlog first.
   *
   * After an increase, each consumer group starts at the first message of the new queues.
   *
   * With many queues, a broker can reach `vm.max_map_count` and exit. That limit is 65,530 on older systems.
   * ECS machines raise it.
   * @default 8
   */
  readonly queues?: number;
  /** @default 'read-write' */
  readonly permission?: keyof typeof PERMISSIONS;
}

/** A topic as the nodes get it, with only the options that the code sets. */
export interface TopicDeclaration extends RemovalOptions {
  readonly name: string;
  readonly type?: RocketMqTopicType;
  readonly readQueues?: number;
  readonly writeQueues?: number;
  readonly permission?: number;
}

/**
 * Checks a topic.
 * @param own topics that the brokers of the cluster create for themselves
 * @throws ValidationError for a bad name or option
 */
export function topicDeclaration(
  subject: ErrorSubject,
  name: string,
  options: RocketMqTopicOptions,
  own: readonly string[],
): TopicDeclaration {
  assertOptions(subject, options, OPTIONS.RocketMqTopicOptions);
  assertTopicName(subject, name, own);
  const { type, queues, permission } = options;
  if (type !== undefined && !TYPES.includes(type)) {
    throw new ValidationError(subject, `type of topic ${name} must be ${TYPES.join(', ')}, got ${type}`);
  }
  if (permission !== undefined && !Object.hasOwn(PERMISSIONS, permission)) {
    const known = Object.keys(PERMISSIONS).join(', ');
    throw new ValidationError(subject, `permission of topic ${name} must be ${known}, got ${permission}`);
  }
  if (queues !== undefined) assertInteger(subject, `queues of topic ${name}`, queues, 1, MAX_QUEUES);
  const bits = permission === undefined ? undefined : PERMISSIONS[permission];
  const written = omitUndefined({ type, readQueues: queues, writeQueues: queues, permission: bits });
  return { name, ...written, ...removalOf(subject, options) };
}
