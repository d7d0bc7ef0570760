/** Reads the policies of a vhost, and the queues that they may apply to. */
import { exactPattern } from '../../core/model/text/regular-expression';
import { DefinitionValues, PolicyDefinition } from '../config/definitions';
import { ByLevel, QueueFacts } from '../declarations/lifetime';
import { isReadable } from '../declarations/pattern';
import { isGenerated, policiesIn } from '../declarations/policy-entries';
import { RabbitMqVersion } from '../versions/version';
import { ApiCaller } from './management-api';

const NOT_FOUND = 404;
const QUEUE_COLUMNS = 'columns=name,vhost,type,arguments,policy,operator_policy';

/** A queue as the management API lists it. */
export interface LiveQueue {
  readonly name: string;
  readonly vhost: string;
  readonly type?: string;
  readonly arguments?: DefinitionValues;
  readonly policy?: string;
  readonly operator_policy?: string;
}

/** Returns a version with the defaults of the brokers. */
export async function readVersion(ask: ApiCaller): Promise<RabbitMqVersion> {
  const overview = await ask({ what: 'ask for the release', method: 'GET', path: ['overview'] });
  const { rabbitmq_version: release = '' } = overview as { readonly rabbitmq_version?: string };
  return release.startsWith('3.') ? RabbitMqVersion.V3_13 : RabbitMqVersion.V4_3;
}

/** The queues of a vhost, and its policies of both levels. */
export interface LiveVhost {
  readonly queues: readonly LiveQueue[];
  /** The policies that users have written. */
  readonly levels: ByLevel<readonly PolicyDefinition[]>;
  readonly generated: ByLevel<readonly PolicyDefinition[]>;
}

/** @param evenIfEmpty also reads the policies of a vhost without queues */
export async function readVhost(vhost: string, ask: ApiCaller, evenIfEmpty = false): Promise<LiveVhost> {
  const list = async <Item>(kind: string, query?: string): Promise<readonly Item[]> =>
    ((await ask({
      what: `list the ${kind} of vhost "${vhost}"`,
      method: 'GET',
      path: [kind, vhost],
      ...(query === undefined ? {} : { query }),
      // The deploy may be about to make the vhost.
      passes: [NOT_FOUND],
      ways: { 401: 'give management.user the tag policymaker and permissions in the vhost' },
    })) ?? []) as readonly Item[];
  const queues = await list<LiveQueue>('queues', QUEUE_COLUMNS);
  const read = async (kind: string): Promise<readonly PolicyDefinition[]> =>
    queues.length > 0 || evenIfEmpty ? policiesIn(await list(kind)) : [];
  const [policies, operators] = [await read('policies'), await read('operator-policies')];
  const select = (wanted: boolean): ByLevel<readonly PolicyDefinition[]> => [
    policies.filter(({ name }) => isGenerated(name) === wanted),
    operators.filter(({ name }) => isGenerated(name) === wanted),
  ];
  return { queues, levels: select(false), generated: select(true) };
}

export function toQueueFacts({ vhost, name, type = 'classic', arguments: values }: LiveQueue): QueueFacts {
  return { vhost, name, arguments: { ...values, 'x-queue-type': type } };
}

/** Replaces a pattern that only PCRE reads by the names of the queues that follow its policy. */
export function makeReadable(
  policies: readonly PolicyDefinition[],
  queues: readonly LiveQueue[],
  field: 'policy' | 'operator_policy',
): readonly PolicyDefinition[] {
  return policies.map((policy) => {
    if (isReadable(policy.pattern)) return policy;
    const names = queues.filter((queue) => queue[field] === policy.name).map(({ name }) => name);
    return { ...policy, pattern: exactPattern(names) };
  });
}

/** Keeps the order, which decides between policies with the same priority. */
export function mergePolicies(
  live: readonly PolicyDefinition[],
  declared: readonly PolicyDefinition[],
): readonly PolicyDefinition[] {
  const all = [...live, ...declared].map(
    (policy) => [JSON.stringify([policy.vhost, policy.name]), policy] as const,
  );
  return [...new Map(all).values()];
}
