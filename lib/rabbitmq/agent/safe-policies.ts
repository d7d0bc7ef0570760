/**
 * Gives the declared queues of brokers that this library does not run the defaults of rabbitmq_safe_keys.erl.
 * Nothing there follows later changes, so a generated policy never hides one that the code does not declare.
 */
import { createHash } from 'node:crypto';
import { shortDigest } from '../../core/model/text/digest';
import { exactTexts } from '../../core/model/text/regular-expression';
import { DefinitionsDocument, DefinitionValues, PolicyDefinition } from '../config/definitions';
import {
  EffectivePolicies,
  namedQueues,
  PolicyLevels,
  QueueFacts,
  queuesBy,
  typeOfQueue,
} from '../declarations/lifetime';
import { listExactPatterns } from '../declarations/pattern';
import { GENERATED_PREFIX, operatorPolicies } from '../declarations/policy-entries';
import { RabbitMqVersion } from '../versions/version';
import { makeReadable, mergePolicies, readVersion, readVhost } from './live-policies';
import { ApiCaller } from './management-api';

const PREFIX = `${GENERATED_PREFIX}stack.`;
const LOWEST_PRIORITY = -2_147_483_648;
const REJECT = 'reject-publish';
/** The vhost may not exist yet. */
const NOT_FOUND = 404;
/** A hosted service may not allow operator policies. */
const NOT_ALLOWED = [401, 405];

type Content = Pick<PolicyDefinition, 'priority' | 'definition'>;

/** Returns the keys that a declared queue needs, because neither an argument nor a policy sets them. */
function listSafeKeys(
  queue: QueueFacts,
  [policy, operator]: EffectivePolicies,
  { defaultDeliveryLimit }: RabbitMqVersion,
): DefinitionValues {
  const type = typeOfQueue(queue);
  const valueOf = (key: string): unknown =>
    operator?.definition[key] ?? policy?.definition[key] ?? queue.arguments[`x-${key}`];
  const isBounded = type !== 'stream' && (valueOf('max-length') ?? valueOf('max-length-bytes')) !== undefined;
  const hasTarget = type === 'quorum' && valueOf('dead-letter-exchange') !== undefined;
  const isAtLeastOnce =
    hasTarget &&
    (valueOf('overflow') ?? REJECT) === REJECT &&
    valueOf('dead-letter-strategy') !== 'at-most-once';
  const hasDefaultLimit = type === 'quorum' && defaultDeliveryLimit !== undefined;
  const keys = {
    ...(isAtLeastOnce && { 'dead-letter-strategy': 'at-least-once' }),
    ...(hasDefaultLimit && { 'delivery-limit': hasTarget ? defaultDeliveryLimit : -1 }),
    ...((isBounded || isAtLeastOnce) && { overflow: REJECT }),
  };
  return Object.fromEntries(Object.entries(keys).filter(([key]) => valueOf(key) === undefined));
}

/** Sets the policies for `document`, whether or not it is declared yet. Returns lines to print. */
export async function applySafePolicies(
  document: DefinitionsDocument,
  ask: ApiCaller,
): Promise<readonly string[]> {
  const vhosts = new Set([
    ...document.vhosts.map(({ name }) => name),
    ...document.queues.map(({ vhost }) => vhost),
  ]);
  if (vhosts.size === 0) return [];
  const version = await readVersion(ask);
  const lines: string[] = [];
  for (const vhost of vhosts) lines.push(...(await applyInVhost(vhost, document, version, ask)));
  return lines;
}

async function applyInVhost(
  vhost: string,
  document: DefinitionsDocument,
  version: RabbitMqVersion,
  ask: ApiCaller,
): Promise<readonly string[]> {
  const { queues, levels, generated } = await readVhost(vhost, ask, true);
  // Brokers that this library runs maintain such policies themselves.
  if (generated.flat().some(({ name }) => !name.startsWith(PREFIX))) return [];
  const planned = [document.policies, operatorPolicies(document.parameters ?? [])] as const;
  const next = new PolicyLevels(
    [
      makeReadable(mergePolicies(levels[0], planned[0]), queues, 'policy'),
      makeReadable(mergePolicies(levels[1], planned[1]), queues, 'operator_policy'),
    ],
    version,
  );
  // The queues of other stacks, and those that were removed from the code, keep what they have.
  const existing = new Set(queues.map(({ name }) => name));
  const contents = new Map<string, Content>(
    generated[0].flatMap(({ pattern, priority, definition }) =>
      (exactTexts(pattern) ?? []).flatMap((name) =>
        existing.has(name) ? [[name, { priority, definition }]] : [],
      ),
    ),
  );
  const unprotected: (readonly [string, QueueFacts])[] = [];
  for (const queue of document.queues.filter((each) => each.vhost === vhost)) {
    const followed = next.findEffectivePolicies(queue);
    const [[winner], keys] = [followed, listSafeKeys(queue, followed, version)];
    contents.delete(queue.name);
    if (Object.keys(keys).length === 0) continue;
    if (winner === undefined) contents.set(queue.name, { priority: LOWEST_PRIORITY, definition: keys });
    else if (planned[0].some((each) => each.vhost === vhost && each.name === winner.name))
      contents.set(queue.name, {
        priority: winner.priority + 1,
        definition: { ...winner.definition, ...keys },
      });
    else unprotected.push([`${JSON.stringify(keys)} to policy ${winner.name}`, queue]);
  }
  await replacePolicies(vhost, generated[0], contents, ask);
  if (version.defaultDeliveryLimit !== undefined && document.vhosts.some(({ name }) => name === vhost))
    await liftDeliveryLimit(vhost, planned[1], generated[1], ask);
  return [...queuesBy(unprotected)].map(
    ([text, each]) => `WARNING: ${namedQueues(each)} can drop messages: add ${text}, which is not declared`,
  );
}

/** A changed policy has a new name, so it is set before the previous one is deleted. */
async function replacePolicies(
  vhost: string,
  live: readonly PolicyDefinition[],
  contents: ReadonlyMap<string, Content>,
  ask: ApiCaller,
): Promise<void> {
  const serialise = ({ priority, definition }: Content): string =>
    JSON.stringify([priority, Object.entries(definition).sort()]);
  const groups = Map.groupBy(contents, ([, content]) => serialise(content));
  const wanted = new Map<string, object>(
    [...groups].flatMap(([text, members]) =>
      listExactPatterns(members.map(([name]) => name).sort()).map((pattern) => {
        const digest = createHash('sha256').update(`${text}${pattern}`).digest('hex').slice(0, 12);
        return [`${PREFIX}${digest}`, { ...members[0]?.[1], pattern, 'apply-to': 'queues' }] as const;
      }),
    ),
  );
  const call = (name: string) => ({
    what: `set the policies that keep the messages of vhost "${vhost}"`,
    path: ['policies', vhost, name],
    passes: [NOT_FOUND],
  });
  for (const [name, body] of wanted)
    if (!live.some((policy) => policy.name === name)) await ask({ ...call(name), method: 'PUT', body });
  for (const { name } of live) if (!wanted.has(name)) await ask({ ...call(name), method: 'DELETE' });
}

/**
 * Covers the queues that clients declare in a vhost of this stack. A declared operator policy would hide the
 * one for all queues, so each is repeated with the key.
 */
async function liftDeliveryLimit(
  vhost: string,
  declared: readonly PolicyDefinition[],
  live: readonly PolicyDefinition[],
  ask: ApiCaller,
): Promise<void> {
  const hiding = declared.filter(
    (policy) => policy.vhost === vhost && ['all', 'queues', 'quorum_queues'].includes(policy['apply-to']),
  );
  const wanted = new Map([
    [`${PREFIX}deliveries`, { pattern: '.*', priority: LOWEST_PRIORITY, definition: {} }],
    ...hiding.map(
      ({ name, pattern, priority, definition }) =>
        [
          `${PREFIX}deliveries.${shortDigest(name)}`,
          { pattern, priority: priority + 0.5, definition },
        ] as const,
    ),
  ]);
  const call = (name: string) => ({
    what: `lift the delivery limit of vhost "${vhost}"`,
    path: ['operator-policies', vhost, name],
    passes: [NOT_FOUND, ...NOT_ALLOWED],
  });
  for (const [name, { definition, ...selectors }] of wanted) {
    const body = {
      ...selectors,
      'apply-to': 'quorum_queues',
      definition: { 'delivery-limit': -1, ...definition },
    };
    await ask({ ...call(name), method: 'PUT', body });
  }
  for (const { name } of live) if (!wanted.has(name)) await ask({ ...call(name), method: 'DELETE' });
}
