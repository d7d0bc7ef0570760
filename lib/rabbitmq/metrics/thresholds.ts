/** Turns the alarms of queues into thresholds for the queues that hold the messages. */
import { ValidationError } from '../../core/model/errors';
import { isUnresolved } from '../../core/model/options/unresolved';
import { BindingDefinition, QueueDefinition } from '../config/definitions';
import { key } from '../declarations/declared-items';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import { Policies } from '../declarations/policy-index';
import { declaredQueue } from '../declarations/policy-match';

/** A number of messages in one queue. */
export interface Threshold {
  readonly vhost: string;
  readonly queue: string;
  readonly messages: number;
}

/** The thresholds of a group, by their option. */
export interface Thresholds {
  readonly backlog: readonly Threshold[];
  /** Names the queues that get dead letters. One that gets them from several has the lowest threshold. */
  readonly deadLetters: readonly Threshold[];
}

/** @throws ValidationError for `alarm.deadLetters` of a queue whose dead letters reach no declared queue */
export function thresholdsOf(definitions: DefinitionsBuilder): Thresholds {
  const { alarms } = definitions;
  const backlog = alarms.flatMap(({ vhost, name, backlog: messages }) =>
    messages === undefined ? [] : [{ vhost, queue: name, messages }],
  );
  const deadLetters = new Map<string, Threshold>();
  let routes: DeadLetterRoutes | undefined;
  for (const { vhost, name, deadLetters: limit } of alarms) {
    const source = definitions.queue(vhost, name);
    if (limit === undefined || source === undefined) continue;
    const queues = (routes ??= new DeadLetterRoutes(definitions)).queuesOf(source);
    if (queues.length === 0) {
      throw new ValidationError(
        definitions.subject('queue', name),
        'alarm.deadLetters needs a declared classic or quorum queue that receives the dead letters, ' +
          'got none: call deadLetterTo (deadLetterExchange in YAML), or bind a queue to its dead letter exchange',
      );
    }
    for (const queue of queues) {
      const messages = Math.min(limit, deadLetters.get(key(vhost, queue))?.messages ?? limit);
      deadLetters.set(key(vhost, queue), { vhost, queue, messages });
    }
  }
  return { backlog, deadLetters: [...deadLetters.values()] };
}

/**
 * Lists the declared queues in which messages wait by design: for their expiry, or as dead letters.
 * The queue that gets the expired messages of a delay queue is not among them.
 */
export function unconsumedQueues(definitions: DefinitionsBuilder): readonly Threshold[] {
  const routes = new DeadLetterRoutes(definitions);
  const all = definitions
    .queueList()
    .filter(({ vhost, name }) => !isUnresolved(vhost) && !isUnresolved(name))
    .flatMap((source) => {
      const targets = routes.queuesOf(source);
      const delays = targets.length > 0 && routes.settingOf(source, 'message-ttl') !== undefined;
      return (delays ? [source.name] : targets).map((queue) => ({ vhost: source.vhost, queue, messages: 1 }));
    });
  return [...new Map(all.map((each) => [key(each.vhost, each.queue), each])).values()];
}

/** Follows dead letters through the declared exchanges. */
class DeadLetterRoutes {
  private readonly policies: Policies;
  private readonly bindings = new Map<string, BindingDefinition[]>();
  private readonly types: ReadonlyMap<string, string>;

  public constructor(private readonly definitions: DefinitionsBuilder) {
    this.policies = definitions.policyIndex();
    this.types = new Map(definitions.exchangeList().map(({ vhost, name, type }) => [key(vhost, name), type]));
    for (const binding of definitions.bindingList()) {
      const source = key(binding.vhost, binding.source);
      const known = this.bindings.get(source);
      if (known === undefined) this.bindings.set(source, [binding]);
      else known.push(binding);
    }
  }

  /** Reads a setting of `queue`. Its arguments win over its policy. */
  public settingOf(queue: QueueDefinition, name: string): string | undefined {
    const [policy] = this.policies.listMatchingPolicies(declaredQueue(queue));
    return (queue.arguments[`x-${name}`] ?? policy?.definition[name])?.toString();
  }

  /** Names the queues that may get dead letters of `queue`. */
  public queuesOf(queue: QueueDefinition): readonly string[] {
    const { vhost } = queue;
    const [exchange, routingKey] = ['dead-letter-exchange', 'dead-letter-routing-key'].map((name) =>
      this.settingOf(queue, name),
    );
    if (exchange === undefined) return [];
    const reached = exchange === '' ? [routingKey ?? queue.name] : this.reach(vhost, exchange, routingKey);
    return reached.filter((name) => {
      const type = this.definitions.queue(vhost, name)?.arguments['x-queue-type'];
      return name !== queue.name && !isUnresolved(name) && type !== undefined && type !== 'stream';
    });
  }

  private reach(vhost: string, first: string, routingKey: string | undefined): readonly string[] {
    const exchanges = new Set([first]);
    const queues = new Set<string>();
    for (const exchange of exchanges) {
      const type = this.types.get(key(vhost, exchange)) ?? exchange.replace(/^amq\./, '');
      for (const binding of this.bindings.get(key(vhost, exchange)) ?? []) {
        if (routingKey !== undefined && !mayRoute(type, binding.routing_key, routingKey)) continue;
        (binding.destination_type === 'queue' ? queues : exchanges).add(binding.destination);
      }
    }
    return [...queues];
  }
}

/** Returns whether a binding may take `routingKey`. Other types of exchanges look at more than the key. */
function mayRoute(type: string, bindingKey: string, routingKey: string): boolean {
  if (type === 'direct') return bindingKey === routingKey;
  if (type !== 'topic') return true;
  const words = routingKey.split('.');
  // Holds the numbers of words that the parts so far can match.
  let ends = [0];
  for (const part of bindingKey.split('.')) {
    const least = Math.min(...ends);
    ends =
      part === '#'
        ? [...words.keys(), words.length].filter((end) => end >= least)
        : ends.filter((end) => end < words.length && [words[end], '*'].includes(part)).map((end) => end + 1);
  }
  return ends.includes(words.length);
}
