import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { LIMITS } from '../../core/model/input-limits';
import { isUnresolved } from '../../core/model/options/unresolved';
import { exactTexts, requiredTexts } from '../../core/model/text/regular-expression';
import { PolicyDefinition } from '../config/definitions';
import { matcherOf } from './pattern';
import { QueueType } from './vhost';

/** An exchange or a queue that is declared. */
export interface PolicySubject {
  readonly kind: 'exchange' | 'queue';
  readonly vhost: string;
  readonly name: string;
  /** Scopes of policies that can match it. */
  readonly scopes: readonly string[];
  /** Type of a queue; exchanges have none. */
  readonly type?: QueueType;
}

/** A policy with its position among all policies. */
interface Candidate {
  readonly policy: PolicyDefinition;
  readonly place: number;
  readonly matches: (name: string) => boolean;
}

/** The policies of one vhost, by a text that a name must contain to match. */
interface VhostIndex {
  readonly byText: Map<string, Candidate[]>;
  readonly lengths: Set<number>;
}

/** Finds the policies of exchanges and queues. Each is indexed by the rarest text in its pattern. */
export class Policies {
  private readonly vhosts = new Map<string, VhostIndex>();

  public constructor(policies: readonly PolicyDefinition[]) {
    const exact = policies.map(({ pattern }) => exactTexts(pattern));
    const texts = policies.map(({ pattern }, place) => (exact[place] ? [] : requiredTexts(pattern)));
    const uses = Map.groupBy(texts.flat(), (text) => text);
    const countUses = (text: string): number => uses.get(text)?.length ?? 0;
    policies.forEach((policy, place) => {
      if (isUnresolved(policy.pattern)) return;
      const names = exact[place];
      for (const name of new Set(names))
        this.add(name, { policy, place, matches: (other) => other === name });
      if (names !== undefined) return;
      const [rarest = ''] =
        texts[place]?.toSorted((a, b) => countUses(a) - countUses(b) || b.length - a.length) ?? [];
      this.add(rarest, { policy, place, matches: matcherOf(policy.pattern) });
    });
  }

  /** Lists the matching policies, the winner first. Lists none if a priority is known only at apply. */
  public listMatchingPolicies(item: PolicySubject): readonly PolicyDefinition[] {
    const found = this.listCandidates(item).filter(
      ({ policy, matches }) => item.scopes.includes(policy['apply-to']) && matches(item.name),
    );
    if (found.some(({ policy }) => isUnresolved(policy.priority))) return [];
    return found
      .sort((a, b) => b.policy.priority - a.policy.priority || a.place - b.place)
      .map(({ policy }) => policy);
  }

  /** Keeps synth linear. @throws ValidationError if too many patterns must be tried on the name of `item` */
  public assertFewCandidates(
    item: PolicySubject,
    subjectOf: (policy: PolicyDefinition) => ErrorSubject,
  ): void {
    const candidates = this.listCandidates(item);
    const excess = candidates[LIMITS.policiesPerName];
    if (excess === undefined) return;
    throw new ValidationError(
      subjectOf(excess.policy),
      `at most ${LIMITS.policiesPerName} patterns of a vhost may have to be tried on one name, got ` +
        `${candidates.length} for ${item.kind} "${item.name}": give each pattern a literal part of its own`,
    );
  }

  private listCandidates({ vhost, name }: PolicySubject): readonly Candidate[] {
    const index = this.vhosts.get(vhost);
    if (index === undefined || isUnresolved(name)) return [];
    const parts = new Set<string>();
    for (const length of index.lengths)
      for (let end = length; end <= name.length; end += 1) parts.add(name.slice(end - length, end));
    return [...parts].flatMap((part) => index.byText.get(part) ?? []);
  }

  private add(text: string, candidate: Candidate): void {
    const { byText, lengths } = this.vhosts.getOrInsert(candidate.policy.vhost, {
      byText: new Map(),
      lengths: new Set(),
    });
    byText.getOrInsert(text, []).push(candidate);
    lengths.add(text.length);
  }
}
