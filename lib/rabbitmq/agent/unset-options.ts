/** Rejects policy changes that would implicitly drop messages sooner, as rabbitmq_omissions.erl does. */
import { exactPattern } from '../../core/model/regular-expression';
import { AgentError } from '../../rollout/agent/engine';
import { DefinitionsDocument, DefinitionValues, PolicyDefinition } from '../config/definitions';
import {
  ByLevel,
  Followed,
  LIMIT_KEYS,
  lifetimeOf,
  namedQueues,
  PolicyLevels,
  QueueFacts,
  queuesBy,
  shortenings,
} from '../declarations/lifetime';
import { isReadable } from '../declarations/pattern';
import { operatorPolicies, policiesIn } from '../declarations/policy-entries';
import { RabbitMqVersion } from '../version';
import { Entry } from './entries';
import { Ask } from './management-api';

const MAX_REPORTED = 5;
const NOT_FOUND = 404;
const QUEUE_COLUMNS = 'columns=name,vhost,type,arguments,policy,operator_policy';

/** A queue as the management API lists it. */
interface LiveQueue {
  readonly name: string;
  readonly vhost: string;
  readonly type?: string;
  readonly arguments?: DefinitionValues;
  readonly policy?: string;
  readonly operator_policy?: string;
}

/** @throws AgentError that names the queues and the lines to add, before anything has changed */
export async function assertNoOmissions(
  document: DefinitionsDocument,
  ask: Ask,
  left: readonly Entry[] = [],
): Promise<void> {
  const declared = [document.policies, operatorPolicies(document.parameters ?? [])] as const;
  const leaving = [policiesAt(left, 'policies'), policiesAt(left, 'parameters', 'operator_policy')] as const;
  const vhosts = new Set([...declared, ...leaving].flat().map(({ vhost }) => vhost));
  if (vhosts.size === 0) return;
  const overview = await ask({ what: 'ask for the release', method: 'GET', path: ['overview'] });
  const { rabbitmq_version: release = '' } = overview as { readonly rabbitmq_version?: string };
  const version = release.startsWith('3.') ? RabbitMqVersion.V3_13 : RabbitMqVersion.NEWEST;
  const found: (readonly [string, QueueFacts])[] = [];
  for (const vhost of vhosts) found.push(...(await omissionsIn(vhost, { declared, leaving }, version, ask)));
  const problems = [...queuesBy(found)].map(([text, queues]) => `${namedQueues(queues)} ${text}`);
  if (problems.length === 0) return;
  throw new AgentError(
    `the policy change would drop messages sooner: ${problems.slice(0, MAX_REPORTED).join('; ')}`,
  );
}

type PolicyName = Pick<PolicyDefinition, 'vhost' | 'name'>;

interface PolicyChanges {
  readonly declared: ByLevel<readonly PolicyDefinition[]>;
  readonly leaving: ByLevel<readonly PolicyName[]>;
}

/** Names the entries whose path begins with `prefix`. */
function policiesAt(entries: readonly Entry[], ...prefix: readonly string[]): readonly PolicyName[] {
  return entries
    .filter(({ path }) => prefix.every((part, index) => path[index] === part))
    .map(({ path }) => ({ vhost: path.at(-2) ?? '', name: path.at(-1) ?? '' }));
}

async function omissionsIn(
  vhost: string,
  { declared, leaving }: PolicyChanges,
  version: RabbitMqVersion,
  ask: Ask,
): Promise<readonly (readonly [string, QueueFacts])[]> {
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
  if (queues.length === 0) return [];
  const live = [
    readable(policiesIn(await list('policies')), queues, 'policy'),
    readable(policiesIn(await list('operator-policies')), queues, 'operator_policy'),
  ] as const;
  const before = new PolicyLevels(live, version);
  const next = (level: 0 | 1): readonly PolicyDefinition[] =>
    imported(live[level], declared[level]).filter(
      ({ name }) => !leaving[level].some((gone) => gone.vhost === vhost && gone.name === name),
    );
  const after = new PolicyLevels([next(0), next(1)], version);
  const written = new Set(declared.flat());
  return queues.flatMap(({ name, type = 'classic', arguments: values }) => {
    const queue = { vhost, name, arguments: { ...values, 'x-queue-type': type } };
    const followed = [before.followedBy(queue), after.followedBy(queue)] as const;
    return omissionsOf(queue, followed, written, version).map((text) => [text, queue] as const);
  });
}

function omissionsOf(
  queue: QueueFacts,
  [before, after]: readonly [Followed, Followed],
  written: ReadonlySet<PolicyDefinition>,
  version: RabbitMqVersion,
): readonly string[] {
  const [previous, next] = [lifetimeOf(queue, before, version), lifetimeOf(queue, after, version)];
  return shortenings(previous, next).flatMap((key) => {
    const setting = after
      .filter((policy) => policy !== undefined)
      .filter((policy) => key in policy.definition);
    if (setting.some((policy) => written.has(policy))) return [];
    if (LIMIT_KEYS.includes(key)) {
      return (
        `would get '${key}': ${JSON.stringify(next[key])} from policy ${setting[0]?.name}, which is not ` +
        'declared: declare it, or keep the pattern and priority that shield the queue'
      );
    }
    const level = before.findIndex((policy) => policy?.definition[key] !== undefined);
    const [old, winner] = [before[level], after[level]];
    if (old === undefined) return [];
    const policy = winner !== undefined && written.has(winner) ? winner : old;
    return (
      `would lose a key: add '${key}': ${JSON.stringify(old.definition[key])} to policy ${policy.name}, ` +
      'or remove the key with rabbitmqctl set_policy first'
    );
  });
}

/** Replaces a pattern that only PCRE reads by the names of the queues that follow its policy. */
function readable(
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
function imported(
  live: readonly PolicyDefinition[],
  declared: readonly PolicyDefinition[],
): readonly PolicyDefinition[] {
  const all = [...live, ...declared].map(
    (policy) => [JSON.stringify([policy.vhost, policy.name]), policy] as const,
  );
  return [...new Map(all).values()];
}
