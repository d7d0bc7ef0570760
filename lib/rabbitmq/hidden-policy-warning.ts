import { Annotations } from 'cdktf';
import { Construct } from 'constructs';
import { isUnresolved } from '../core/model/options/unresolved';
import { exactTexts } from '../core/model/text/regular-expression';
import { DefinitionValues, PolicyDefinition } from './config/definitions';
import { Declarations } from './declarations/declarations';
import { DefinitionsBuilder } from './declarations/definitions-builder';
import { listExampleNames } from './declarations/example-names';
import { findHiddenKeys, formatKeys, hasFeature, HiddenKeys } from './declarations/hidden-keys';
import { isReadable } from './declarations/pattern';
import { Policies, PolicySubject } from './declarations/policy-index';
import { policyTargets } from './declarations/policy-keys';
import {
  declaredExchange,
  declaredQueue,
  isUnsupported,
  listPolicySubjects,
} from './declarations/policy-match';
import { RabbitMqVersion } from './versions/version';

/** Limits how many names of other policies are appended to each name, so that the time stays linear. */
const MAX_ENDINGS = 32;

/** A policy that takes the place of another one for a queue or exchange. */
interface Hiding extends HiddenKeys {
  readonly winner: PolicyDefinition;
  readonly hidden: PolicyDefinition;
}

/**
 * Warns at synth about each policy that hides the mirroring or federation keys of another.
 * @param ofCluster what the cluster's own stack declares, if `definitions` are those of another stack
 */
export function warnOfHiddenPolicies(
  scope: Construct,
  definitions: DefinitionsBuilder,
  ofCluster?: Declarations,
): void {
  scope.node.addValidation({
    validate: () => {
      const all = ofCluster === undefined ? [definitions] : [ofCluster, definitions];
      for (const warning of listWarnings(definitions, all)) Annotations.of(scope).addWarning(warning);
      return [];
    },
  });
}

/** Lists one warning for each pair of policies of which `own` declares at least one. */
function listWarnings(own: DefinitionsBuilder, all: readonly Declarations[]): readonly string[] {
  const policies = all.flatMap((each) => each.policyList());
  if (policies.length < 2 || !policies.some(({ definition }) => hasFeature(definition))) return [];
  const [index, ownPolicies] = [new Policies(policies), new Set(own.policyList())];
  const declared = new Set(all.flatMap(listPolicySubjects));
  const warnings = new Map<string, string>();
  for (const item of [...declared, ...listUndeclaredSubjects(policies, all)]) {
    for (const hiding of listHidings(index, item, own.host().version)) {
      const { winner, hidden } = hiding;
      const pair = JSON.stringify([item.vhost, winner.name, hidden.name]);
      if (warnings.has(pair) || !(ownPolicies.has(winner) || ownPolicies.has(hidden))) continue;
      const name = JSON.stringify(item.name);
      const where = declared.has(item) ? `${item.kind} ${name}` : `${item.kind}s with a name such as ${name}`;
      warnings.set(pair, describeHiding(hiding, `${where} in vhost ${JSON.stringify(item.vhost)}`));
    }
  }
  return [...warnings.values()];
}

function describeHiding({ winner, hidden, features, keys }: Hiding, where: string): string {
  const [name, isTie] = [JSON.stringify(winner.name), winner.priority === hidden.priority];
  return (
    `Policy ${name} ${isTie ? 'may hide' : 'hides'} the ${features} keys of policy ${JSON.stringify(hidden.name)} ` +
    `from ${where}, because only one policy applies. To keep them, ${isTie ? `give ${name} a higher priority and ` : ''}` +
    `copy these keys into the definition of ${name}, where they apply to everything that it matches: ${formatKeys(keys)}`
  );
}

/** Compares the policies that a broker may choose for `item` with the others that match it. */
function listHidings(index: Policies, item: PolicySubject, version: RabbitMqVersion): readonly Hiding[] {
  const { type } = item;
  const matching = index
    .listMatchingPolicies(item)
    .filter(
      ({ definition }) =>
        type === undefined || !Object.keys(definition).some((key) => isUnsupported(key, type, version)),
    );
  const selectEffective = ({ definition }: PolicyDefinition): DefinitionValues =>
    Object.fromEntries(
      Object.entries(definition).filter(([key]) => policyTargets(key, version).includes(type ?? 'exchange')),
    );
  // Either of two policies with the same priority may apply.
  const winners = matching.filter(({ priority }) => priority === matching[0]?.priority);
  return winners.flatMap((winner) => {
    // Keys that are to be copied from one policy need not be copied from a lower one.
    let definition = winner.definition;
    return matching.flatMap((hidden) => {
      const found = findHiddenKeys(definition, selectEffective(hidden));
      definition = { ...definition, ...found?.keys };
      return found === undefined ? [] : [{ ...found, winner, hidden }];
    });
  });
}

/** Lists queues and exchanges that clients could declare, with names that the policies match. */
function listUndeclaredSubjects(
  policies: readonly PolicyDefinition[],
  all: readonly Declarations[],
): readonly PolicySubject[] {
  const examples = policies
    .filter(({ pattern }) => !isUnresolved(pattern) && isReadable(pattern))
    .map((policy) => ({ ...policy, names: exactTexts(policy.pattern) ?? listExampleNames(policy.pattern) }));
  const unanchored = examples.filter(({ pattern }) => !pattern.startsWith('^') || pattern.startsWith('^.'));
  return examples.flatMap(({ vhost, definition, names }) => {
    // The patterns `^orders` and `\.dead$` share only names that have both parts.
    const endings = unanchored
      .filter((other) => other.vhost === vhost && (hasFeature(definition) || hasFeature(other.definition)))
      .flatMap((other) => other.names);
    const combined = [...new Set(['', 'x', ...endings])]
      .slice(0, MAX_ENDINGS)
      .flatMap((end) => names.map((name) => name + end));
    return [...new Set(combined)]
      .filter((name) => name !== '' && !name.startsWith('amq.'))
      .flatMap((name) => [
        ...(all.some((each) => each.queue(vhost, name) !== undefined) ? [] : ['classic', 'quorum']).map(
          (type) => declaredQueue({ vhost, name, arguments: { 'x-queue-type': type } }),
        ),
        declaredExchange({ vhost, name }),
      ]);
  });
}
