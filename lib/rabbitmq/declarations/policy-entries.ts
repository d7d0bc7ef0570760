/** Reads policies of both levels from definitions and from a broker's answers. */
import { OBJECT } from '../../core/model/options/option-kinds';
import { DefinitionValues, ParameterDefinition, PolicyDefinition } from '../config/definitions';

/** An operator policy is a runtime parameter of this component. */
export const OPERATOR_POLICY = 'operator_policy';

/** Begins the names of the policies that hold the safe defaults; see rabbitmq_safe_policies.erl. */
export const GENERATED_PREFIX = 'cdktf-brokers.';

export function isGenerated(name: string): boolean {
  return name.startsWith(GENERATED_PREFIX);
}

/** Lists the operator policies among `parameters`. */
export function operatorPolicies(parameters: readonly ParameterDefinition[]): readonly PolicyDefinition[] {
  return parameters.flatMap(({ component, vhost, name, value }) =>
    component === OPERATOR_POLICY ? policiesIn([{ ...fieldsOf(value), vhost, name }]) : [],
  );
}

/** Fills in what a broker assumes for policies. Skips those without a pattern. */
export function policiesIn(entries: readonly Readonly<Record<string, unknown>>[]): PolicyDefinition[] {
  return entries.flatMap(({ vhost, name, pattern, definition, priority, 'apply-to': scope }) =>
    typeof pattern === 'string'
      ? {
          vhost: String(vhost),
          name: String(name),
          pattern,
          'apply-to': typeof scope === 'string' ? scope : 'all',
          definition: fieldsOf(definition) as DefinitionValues,
          priority: Number(priority ?? 0),
        }
      : [],
  );
}

/** Reads an object, which some releases write as a list of pairs. */
function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  if (Array.isArray(value)) return Object.fromEntries(value.filter(Array.isArray) as [string, unknown][]);
  return OBJECT.matches(value) ? (value as Readonly<Record<string, unknown>>) : {};
}
