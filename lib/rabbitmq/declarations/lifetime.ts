/** Works out how long a queue keeps messages, from its arguments and the policies that it follows. */
import { DefinitionValue, DefinitionValues, PolicyDefinition } from '../config/definitions';
import { RabbitMqVersion } from '../versions/version';
import { Policies } from './policy-index';
import { declaredQueue, isUnsupported } from './policy-match';
import { QueueType } from './vhost';

/** The parts of a queue that determine how long its messages are kept. */
export interface QueueFacts {
  readonly vhost: string;
  readonly name: string;
  /** With `x-queue-type`. */
  readonly arguments: DefinitionValues;
}

/** One value for each of the two levels: policies, and operator policies. */
export type ByLevel<Each> = readonly [policy: Each, operator: Each];

/** The policies that a queue follows. */
export type EffectivePolicies = ByLevel<PolicyDefinition | undefined>;

/** Effective settings by their keys in a policy. A setting without an effect is absent. */
export type Lifetime = Readonly<Record<string, DefinitionValue | undefined>>;

/** Keys whose lowest value counts, and beyond which messages are dropped. */
export const LIMIT_KEYS = ['message-ttl', 'expires', 'max-length', 'max-length-bytes', 'max-age'];
const DEAD_LETTER_KEYS = ['dead-letter-exchange', 'dead-letter-routing-key', 'dead-letter-strategy'];
export const LIFETIME_KEYS = [...LIMIT_KEYS, 'overflow', ...DEAD_LETTER_KEYS, 'delivery-limit'];

/** Seconds of the units of `max-age`. */
const SECONDS: Readonly<Record<string, number>> = {
  Y: 365 * 86_400,
  M: 30 * 86_400,
  D: 86_400,
  h: 3600,
  m: 60,
  s: 1,
};

export function typeOfQueue(queue: QueueFacts): QueueType {
  return queue.arguments['x-queue-type'] as QueueType;
}

/** The policies of brokers of one series. */
export class PolicyLevels {
  private readonly levels: ByLevel<Policies>;

  public constructor(
    [policies, operators]: ByLevel<readonly PolicyDefinition[]>,
    public readonly version: RabbitMqVersion,
  ) {
    this.levels = [new Policies(policies), new Policies(operators)];
  }

  /**
   * Finds the winner of each level. A broker skips a policy with a key that the queue type does not support.
   */
  public findEffectivePolicies(queue: QueueFacts): EffectivePolicies {
    const applies = ({ definition }: PolicyDefinition): boolean =>
      !Object.keys(definition).some((key) => isUnsupported(key, typeOfQueue(queue), this.version));
    const [policy, operator] = this.levels.map((level) =>
      level.listMatchingPolicies(declaredQueue(queue)).find(applies),
    );
    return [policy, operator];
  }

  public lifetimeOf(queue: QueueFacts): Lifetime {
    return lifetimeOf(queue, this.findEffectivePolicies(queue), this.version);
  }
}

/**
 * Merges arguments and policies as a broker does.
 * Sources: `gather_policy_config`, `process_args_policy` and `merge_policy_value` in rabbitmq-server.
 */
export function lifetimeOf(
  queue: QueueFacts,
  [policy, operator]: ByLevel<Pick<PolicyDefinition, 'definition'> | undefined>,
  version: RabbitMqVersion,
): Lifetime {
  const isQuorum = typeOfQueue(queue) === 'quorum';
  const listValuesByPrecedence = (key: string): readonly DefinitionValue[] => {
    const ofPolicies = [operator?.definition[key], policy?.definition[key]];
    const own = queue.arguments[`x-${key}`];
    const ranked = isQuorum && key === 'overflow' ? [...ofPolicies, own] : [own, ...ofPolicies];
    return ranked.filter((value) => value !== undefined);
  };
  const lowest = (key: string): DefinitionValue | undefined =>
    [...listValuesByPrecedence(key)].sort((one, other) => amountOf(one) - amountOf(other))[0];
  const limits = Object.fromEntries(LIMIT_KEYS.map((key) => [key, lowest(key)]));
  const [overflow] = listValuesByPrecedence('overflow');
  const rejects = overflow === 'reject-publish' || (overflow === 'reject-publish-dlx' && !isQuorum);
  const isBounded = (limits['max-length'] ?? limits['max-length-bytes']) !== undefined;
  const [exchange, routingKey, strategy] = DEAD_LETTER_KEYS.map((key) => listValuesByPrecedence(key)[0]);
  const deliveries = isQuorum ? (lowest('delivery-limit') ?? version.defaultDeliveryLimit) : undefined;
  return {
    ...limits,
    overflow: isBounded ? (rejects ? overflow : 'drop-head') : undefined,
    'dead-letter-exchange': exchange,
    'dead-letter-routing-key': routingKey,
    'dead-letter-strategy': isQuorum && rejects && strategy === 'at-least-once' ? strategy : undefined,
    'delivery-limit': amountOf(deliveries) === Infinity ? undefined : deliveries,
  };
}

/** Lists the keys that drop messages sooner in `after` than in `before`. */
export function shortenings(before: Lifetime, after: Lifetime): readonly string[] {
  return LIFETIME_KEYS.filter((key) => {
    if (key === 'overflow') return after[key] === 'drop-head' && (before[key] ?? 'drop-head') !== 'drop-head';
    if (DEAD_LETTER_KEYS.includes(key)) return before[key] !== undefined && after[key] === undefined;
    return amountOf(after[key]) < amountOf(before[key]);
  });
}

/** Reads a limit as a number. A missing or negative limit means unlimited. */
function amountOf(limit: DefinitionValue | undefined): number {
  if (typeof limit === 'string') return Number(limit.slice(0, -1)) * (SECONDS[limit.slice(-1)] ?? NaN);
  return typeof limit === 'number' && limit >= 0 ? limit : Infinity;
}

/** Names the first of some queues, and counts the others. */
export function namedQueues([first, ...others]: readonly QueueFacts[]): string {
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return `queue ${JSON.stringify(first?.name)} in vhost ${JSON.stringify(first?.vhost)}${more}`;
}

/** Groups queues by a string, such as what is wrong with them. */
export function queuesBy(
  pairs: Iterable<readonly [string, QueueFacts]>,
): ReadonlyMap<string, readonly QueueFacts[]> {
  const groups = new Map<string, QueueFacts[]>();
  for (const [text, queue] of pairs) {
    if (!groups.has(text)) groups.set(text, []);
    groups.get(text)?.push(queue);
  }
  return groups;
}
