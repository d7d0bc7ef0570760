/** Gives policies and operator policies one flat form, in which they are compared and recorded. */
import { DefinitionsDocument, DefinitionValues, PolicyDefinition } from '../config/definitions';
import { ByLevel } from '../declarations/lifetime';
import { operatorPolicies } from '../declarations/policy-entries';
import { Item, toCanonicalJson } from './entries';

/** The fields that select the queues of a policy. */
export const SELECTORS = ['pattern', 'apply-to', 'priority'];
/** The lists of a definitions file that have policies and operator policies. */
export const KINDS = ['policies', 'parameters'] as const;

/** The keys of a policy's definition, together with its `SELECTORS`. */
export type Fields = Item;
/** Fields by the result of `formatId`. */
export type FlatPolicies = ReadonlyMap<string, Fields>;

export function formatId(kind: string, { vhost, name }: Pick<PolicyDefinition, 'vhost' | 'name'>): string {
  return [kind, vhost, name].join('\0');
}

export function isOperatorPolicy(id: string): boolean {
  return id.startsWith(KINDS[1]);
}

export function flattenPolicies(levels: ByLevel<readonly PolicyDefinition[]>): FlatPolicies {
  return new Map(
    KINDS.flatMap((kind, level) =>
      (levels[level] ?? []).map(
        (policy) =>
          [formatId(kind, policy), copyFields(SELECTORS, { ...policy }, policy.definition)] as const,
      ),
    ),
  );
}

export function listPolicies({ policies, parameters = [] }: DefinitionsDocument): FlatPolicies {
  return flattenPolicies([policies, operatorPolicies(parameters)]);
}

export function toPolicy(id: string, fields: Fields): PolicyDefinition {
  const [, vhost = '', name = ''] = id.split('\0');
  return {
    vhost,
    name,
    pattern: String(fields['pattern']),
    'apply-to': String(fields['apply-to']),
    priority: Number(fields['priority']),
    definition: copyFields(SELECTORS, {}, fields) as DefinitionValues,
  };
}

/** A policy without a definition does not exist. */
export function hasDefinition(fields: Fields): boolean {
  return Object.keys(fields).some((key) => !SELECTORS.includes(key));
}

export function listChanges(one: Item, other: Item): readonly string[] {
  return Object.keys({ ...one, ...other })
    .filter((key) => toCanonicalJson(one[key]) !== toCanonicalJson(other[key]))
    .sort();
}

/** Returns `to` with the values that `from` has for `keys`, and without those that it does not have. */
export function copyFields(keys: readonly string[], from: Fields, to: Fields): Fields {
  const copied = Object.entries(from).filter(([key]) => keys.includes(key));
  const others = Object.entries(to).filter(([key]) => !keys.includes(key));
  return Object.fromEntries([...others, ...copied].sort(([one], [other]) => (one < other ? -1 : 1)));
}
