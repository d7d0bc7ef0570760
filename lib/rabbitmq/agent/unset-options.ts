/** Rejects policy changes that would implicitly drop messages sooner, as rabbitmq_omissions.erl does. */
import { AgentError } from '../../rollout/agent/agent-error';
import { DefinitionsDocument, PolicyDefinition } from '../config/definitions';
import {
  ByLevel,
  EffectivePolicies,
  LIMIT_KEYS,
  lifetimeOf,
  namedQueues,
  PolicyLevels,
  QueueFacts,
  queuesBy,
  shortenings,
} from '../declarations/lifetime';
import { operatorPolicies } from '../declarations/policy-entries';
import { RabbitMqVersion } from '../versions/version';
import { Entry } from './entries';
import { makeReadable, mergePolicies, readVersion, readVhost, toQueueFacts } from './live-policies';
import { ApiCaller } from './management-api';

const MAX_REPORTED = 5;

/** @throws AgentError that names the queues and the lines to add, before anything has changed */
export async function assertNoOmissions(
  document: DefinitionsDocument,
  ask: ApiCaller,
  left: readonly Entry[] = [],
): Promise<void> {
  const declared = [document.policies, operatorPolicies(document.parameters ?? [])] as const;
  const leaving = [policiesAt(left, 'policies'), policiesAt(left, 'parameters', 'operator_policy')] as const;
  const vhosts = new Set([...declared, ...leaving].flat().map(({ vhost }) => vhost));
  if (vhosts.size === 0) return;
  const version = await readVersion(ask);
  const changes = { declared, leaving, ownQueues: document.queues };
  const found: (readonly [string, QueueFacts])[] = [];
  for (const vhost of vhosts) found.push(...(await omissionsIn(vhost, changes, version, ask)));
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
  /** The declared queues, which get no delivery limit unless the code has one; see safe-policies.ts. */
  readonly ownQueues: readonly QueueFacts[];
}

/** Names the entries whose path begins with `prefix`. */
function policiesAt(entries: readonly Entry[], ...prefix: readonly string[]): readonly PolicyName[] {
  return entries
    .filter(({ path }) => prefix.every((part, index) => path[index] === part))
    .map(({ path }) => ({ vhost: path.at(-2) ?? '', name: path.at(-1) ?? '' }));
}

async function omissionsIn(
  vhost: string,
  { declared, leaving, ownQueues }: PolicyChanges,
  version: RabbitMqVersion,
  ask: ApiCaller,
): Promise<readonly (readonly [string, QueueFacts])[]> {
  const { queues, levels } = await readVhost(vhost, ask);
  if (queues.length === 0) return [];
  const live = [
    makeReadable(levels[0], queues, 'policy'),
    makeReadable(levels[1], queues, 'operator_policy'),
  ] as const;
  // A kept pattern may be one that only PCRE reads.
  const own = [
    makeReadable(declared[0], queues, 'policy'),
    makeReadable(declared[1], queues, 'operator_policy'),
  ] as const;
  const before = new PolicyLevels(live, version);
  const next = (level: 0 | 1): readonly PolicyDefinition[] =>
    mergePolicies(live[level], own[level]).filter(
      ({ name }) => !leaving[level].some((gone) => gone.vhost === vhost && gone.name === name),
    );
  const after = new PolicyLevels([next(0), next(1)], version);
  const written = new Set(own.flat());
  const ownNames = new Set(ownQueues.filter((queue) => queue.vhost === vhost).map(({ name }) => name));
  return queues.map(toQueueFacts).flatMap((queue) => {
    const followed = [before.findEffectivePolicies(queue), after.findEffectivePolicies(queue)] as const;
    const harmless = ownNames.has(queue.name) ? ['delivery-limit'] : [];
    return omissionsOf(queue, followed, { written, harmless }, version).map((text) => [text, queue] as const);
  });
}

function omissionsOf(
  queue: QueueFacts,
  [before, after]: readonly [EffectivePolicies, EffectivePolicies],
  {
    written,
    harmless,
  }: { readonly written: ReadonlySet<PolicyDefinition>; readonly harmless: readonly string[] },
  version: RabbitMqVersion,
): readonly string[] {
  const [previous, next] = [lifetimeOf(queue, before, version), lifetimeOf(queue, after, version)];
  return shortenings(previous, next).flatMap((key) => {
    const setting = after
      .filter((policy) => policy !== undefined)
      .filter((policy) => key in policy.definition);
    if (harmless.includes(key) || setting.some((policy) => written.has(policy))) return [];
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
