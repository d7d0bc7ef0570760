/** Asks the management API which policies a deploy may apply. */
import { KeptValue } from '../../rollout/agent/health/drift-lines';
import { DefinitionsDocument, ParameterDefinition, PolicyDefinition } from '../config/definitions';
import { OPERATOR_POLICY } from '../declarations/policy-entries';
import { listPolicyIds } from './deployed-policies';
import { describeKeptPolicy } from './kept-line';
import { decideKept } from './kept-values';
import { readVersion, readVhost } from './live-policies';
import { ManagedObjects } from './managed-objects';
import { ApiCaller } from './management-api';
import {
  Fields,
  FlatPolicies,
  flattenPolicies,
  formatId,
  hasDefinition,
  listPolicies,
  toPolicy,
} from './policy-fields';

export interface PolicyPlan {
  /** The declarations with the kept values. */
  readonly applied: DefinitionsDocument;
  readonly kept: readonly KeptValue[];
  /** The declared policies as they were last deployed. */
  readonly deployed: FlatPolicies;
}

/** @param managed is missing for a user who may set no policy */
export async function planPolicies(
  document: DefinitionsDocument,
  ask: ApiCaller,
  managed: ManagedObjects | undefined,
): Promise<PolicyPlan> {
  const declared = listPolicies(document);
  const [kept, deployed] = [new Map<string, Fields>(), new Map<string, Fields>()];
  if (managed === undefined || declared.size === 0) return { applied: document, kept: [], deployed };
  const version = await readVersion(ask);
  const leaving = listPolicyIds(managed.removedEntries);
  for (const vhost of new Set([...declared].map((each) => toPolicy(...each).vhost))) {
    const { queues, levels } = await readVhost(vhost, ask);
    const inCode = new Map([...declared].filter((each) => toPolicy(...each).vhost === vhost));
    const running = new Map([...flattenPolicies(levels)].filter(([id]) => !leaving.includes(id)));
    for (const each of managed.policies.read(inCode, running)) deployed.set(...each);
    for (const each of decideKept({ inCode, deployed, running, queues, version })) kept.set(...each);
  }
  return {
    applied: replacePolicies(document, kept),
    kept: [...kept].map(([id, fields]) => describeKeptPolicy(id, fields, declared.get(id) ?? {})),
    deployed,
  };
}

function replacePolicies(document: DefinitionsDocument, kept: FlatPolicies): DefinitionsDocument {
  const find = (id: string): readonly PolicyDefinition[] | undefined => {
    const fields = kept.get(id);
    return fields && (hasDefinition(fields) ? [toPolicy(id, fields)] : []);
  };
  const parameters = document.parameters?.flatMap<ParameterDefinition>((parameter) => {
    const found =
      parameter.component === OPERATOR_POLICY ? find(formatId('parameters', parameter)) : undefined;
    return (
      found?.map(({ vhost, name, ...value }) => ({
        ...parameter,
        vhost,
        name,
        value,
      })) ?? parameter
    );
  });
  const policies = document.policies.flatMap((policy) => find(formatId('policies', policy)) ?? policy);
  return { ...document, policies, ...(parameters && { parameters }) };
}
