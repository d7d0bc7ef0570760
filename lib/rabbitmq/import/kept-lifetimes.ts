import { exactTexts } from '../../core/model/text/regular-expression';
import { DefinitionValues, PolicyDefinition } from '../config/definitions';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import {
  ByLevel,
  LIFETIME_KEYS,
  lifetimeOf,
  LIMIT_KEYS,
  namedQueues,
  PolicyLevels,
  QueueFacts,
  queuesBy,
  shortenings,
  typeOfQueue,
} from '../declarations/lifetime';
import { listExactPatterns } from '../declarations/pattern';
import { OPERATOR_POLICY, operatorPolicies } from '../declarations/policy-entries';
import { isUnsupported } from '../declarations/policy-match';
import { whyUnavailable } from './unavailable-keys';
import { PreviousPolicies } from './previous-policies';
import { Report } from './report';

/** A policy needs a key. Both levels and all types of queues take this one, and no queue reaches it. */
const NO_LIMIT: DefinitionValues = { 'max-length-bytes': Number.MAX_SAFE_INTEGER };

type Level = 0 | 1;
const LEVELS: ByLevel<Level> = [0, 1];
const NOUNS: ByLevel<string> = ['policy', 'operator policy'];

/** A queue as the file has it, and as it is declared. */
interface Move {
  readonly previous: QueueFacts;
  readonly queue: QueueFacts;
}

/** A policy that some queues need, without their names. */
type NeededPolicy = Pick<PolicyDefinition, 'vhost' | 'priority' | 'definition'> & { readonly level: Level };

/**
 * Compares the effective settings of each imported queue with those that it had, and adds the policies that
 * keep them. They differ where keys are left out, and where a queue changes its type.
 */
export class KeptLifetimes {
  private readonly moves: Move[] = [];
  /** The policies of this import. */
  private readonly taken: ByLevel<PolicyDefinition[]> = [[], []];
  /** Ids of the policies that the import has kept or emptied. The user has excluded the others. */
  private readonly wanted = new Set<string>();
  private readonly emptied: (readonly [Level, string])[] = [];

  public constructor(
    private readonly builder: DefinitionsBuilder,
    private readonly previous: PreviousPolicies,
    private readonly report: Report,
    private readonly classicToQuorum: boolean,
  ) {}

  /** Records an imported policy. */
  public addPolicy(level: Level, policy: PolicyDefinition): void {
    this.taken[level].push(policy);
    this.wanted.add(idOf(level, policy));
  }

  /** Records a policy of which no key is left. */
  public addEmptied(level: Level, vhost: string, name: string): void {
    const id = idOf(level, { vhost, name });
    this.emptied.push([level, id]);
    this.wanted.add(id);
  }

  public addQueue(previous: QueueFacts, queue: QueueFacts): void {
    this.moves.push({ previous, queue });
  }

  /** Names the overflow of a classic queue that would drop messages as a quorum queue. */
  public overflowsOtherwise(previous: QueueFacts): string | undefined {
    const followed = this.previous.findEffectivePolicies(previous);
    const before = this.previous.lifetimeOf(previous);
    const quorum = { ...previous, arguments: { ...previous.arguments, 'x-queue-type': 'quorum' } };
    const after = lifetimeOf(quorum, followed, this.previous.version);
    return shortenings(before, after).includes('overflow') ? String(before['overflow']) : undefined;
  }

  /** Declares the policies that keep the settings, and warns of each. */
  public keep(): void {
    for (const [level, id] of this.emptied) this.keepShield(level, id);
    const now = this.levels(this.taken);
    const needs = this.moves.flatMap((move) =>
      this.needsOf(move, now).map((need) => [JSON.stringify(need), move.queue] as const),
    );
    for (const [need, queues] of queuesBy(needs)) this.keepFor(JSON.parse(need) as NeededPolicy, queues);
    const kept = this.levels(this.taken);
    const limited = this.moves.filter(({ previous, queue }) => {
      const after = kept.lifetimeOf(queue);
      const isLimited = shortenings(this.previous.lifetimeOf(previous), after).includes('delivery-limit');
      return isLimited && after['dead-letter-exchange'] !== undefined;
    });
    if (limited.length === 0) return;
    this.report.warnings.push(
      `${namedQueues(limited.map(({ queue }) => queue))}: messages will be dead-lettered at the new default ` +
        'delivery limit: set delivery-limit in a policy to change it',
    );
  }

  /**
   * Lists the queues whose messages would be dropped sooner because `without` excludes a policy. Called at
   * synth.
   */
  public problems(): readonly string[] {
    const all = [this.builder.policyList(), operatorPolicies(this.builder.parameters.list())] as const;
    const leftOut = LEVELS.some((level) => this.previous.all[level].some((each) => !this.wants(level, each)));
    if (!leftOut) return [];
    const now = this.levels(all);
    const found = this.moves.flatMap(({ previous, queue }) => {
      const followed = this.previous.findEffectivePolicies(previous);
      const gone = LEVELS.map((level) => (this.wants(level, followed[level]) ? undefined : followed[level]));
      const [winner] = now.findEffectivePolicies(queue);
      const policy = gone.find((each) => each !== undefined);
      // A policy in the code is an explicit choice, so it is accepted.
      if (policy === undefined || (winner !== undefined && !this.builder.imported.has(winner))) return [];
      const after = now.lifetimeOf(queue);
      const lines = shortenings(this.previous.lifetimeOf(previous), after)
        .filter((key) => key === 'overflow' || LIMIT_KEYS.includes(key))
        .map((key) => `${key} ${JSON.stringify(after[key])}`);
      const text = `would get ${lines.join(', ')} without policy "${policy.name}"`;
      return lines.length === 0 ? [] : [[text, queue] as const];
    });
    return [...queuesBy(found)].map(
      ([text, queues]) =>
        `${namedQueues(queues)} ${text}: import that policy, or declare another with addPolicy (policies in YAML)`,
    );
  }

  private wants(level: Level, policy: PolicyDefinition | undefined): boolean {
    return policy === undefined || this.wanted.has(idOf(level, policy));
  }

  private levels(policies: ByLevel<readonly PolicyDefinition[]>): PolicyLevels {
    return new PolicyLevels(policies, this.builder.host().version);
  }

  /** Keeps an emptied policy that may shield queues from limits. Clients may declare such queues later. */
  private keepShield(level: Level, id: string): void {
    const policy = this.previous.all[level].find((each) => idOf(level, each) === id);
    if (policy === undefined || policy['apply-to'] === 'exchanges') return;
    const lower = this.taken[level].find(
      (other) =>
        other.vhost === policy.vhost &&
        other.priority < policy.priority &&
        LIMIT_KEYS.some((key) => key in other.definition),
    );
    if (lower === undefined) return;
    const isForClassic =
      !this.classicToQuorum &&
      this.builder.host().version.policiesByQueueType &&
      Object.keys(policy.definition).some((key) => isUnsupported(key, 'quorum', this.previous.version));
    const scope = isForClassic ? 'classic_queues' : 'queues';
    this.declare(level, { ...policy, 'apply-to': scope, definition: NO_LIMIT });
    this.report.warnings.push(
      `${NOUNS[level]} "${policy.name}" in vhost "${policy.vhost}" is kept although it sets no limit: ` +
        `it shields its queues from the limits of "${lower.name}"`,
    );
  }

  /** Lists the policies that restore the previous settings of a queue. */
  private needsOf({ previous, queue }: Move, now: PolicyLevels): readonly NeededPolicy[] {
    const { version } = now;
    const [before, after] = [this.previous.findEffectivePolicies(previous), now.findEffectivePolicies(queue)];
    const usable = (level: Level): DefinitionValues => {
      const policy = this.wants(level, before[level]) ? before[level] : after[level];
      const entries = Object.entries({ ...policy?.definition }).filter(
        ([key, value]) =>
          whyUnavailable(version, key, value) === undefined &&
          !isUnsupported(key, typeOfQueue(queue), version),
      );
      return Object.fromEntries(entries);
    };
    const wanted = [usable(0), usable(1)] as const;
    return LEVELS.flatMap((level) => {
      const winner = after[level];
      const has = winner?.definition === NO_LIMIT ? {} : { ...winner?.definition };
      if (LIFETIME_KEYS.every((key) => has[key] === wanted[level][key])) return [];
      const priority = winner === undefined ? (before[level]?.priority ?? 0) : winner.priority + 1;
      return [{ level, vhost: queue.vhost, priority, definition: wanted[level] }];
    });
  }

  private keepFor({ level, ...need }: NeededPolicy, queues: readonly QueueFacts[]): void {
    const definition = Object.keys(need.definition).length === 0 ? NO_LIMIT : need.definition;
    const policies = listExactPatterns(queues.map(({ name }) => name)).map((pattern) => ({
      name: `kept-for-${exactTexts(pattern)?.[0]}`,
      pattern,
      'apply-to': 'queues',
    }));
    for (const policy of policies) this.declare(level, { ...need, definition, ...policy });
    const what = definition === NO_LIMIT ? 'no limit' : JSON.stringify(definition);
    this.report.warnings.push(
      `${namedQueues(queues)} would get different settings than before: ` +
        `the added ${NOUNS[level]} "${policies[0]?.name}" keeps ${what}`,
    );
  }

  private declare(level: Level, policy: PolicyDefinition): void {
    const { vhost, name, ...value } = policy;
    this.taken[level].push(policy);
    this.builder.imported.add(policy);
    if (level === 0) this.builder.keepPolicy(policy);
    else this.builder.parameters.keep({ vhost, component: OPERATOR_POLICY, name, value }, []);
  }
}

function idOf(level: Level, { vhost, name }: Pick<PolicyDefinition, 'vhost' | 'name'>): string {
  return JSON.stringify([level, vhost, name]);
}
