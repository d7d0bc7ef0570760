import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { kindOf } from '../../core/model/options/option-kinds';
import { assertNoPlaceholder } from '../../core/model/secrets/secret';
import { GlobalParameterDefinition, JsonValue } from '../config/definitions';
import { assertEntityName } from './entity-name';

/** Global parameters that a broker sets itself, each with the reason. */
const BROKER_PARAMETERS: ReadonlyMap<string, string> = new Map([
  ['cluster_name', 'the cluster has a name of its own'],
  ['internal_cluster_id', 'each cluster generates its own id'],
  ['imported_definition_hash_value', 'the broker records its last import there'],
  ['cdktf_brokers_imported', 'a deploy records its last import there'],
  ['cdktf_brokers_declared', 'a deploy lists there what it has declared'],
  ['cdktf_brokers_managed', 'other stacks list there what they have declared'],
  ['cdktf_brokers_policy', 'a deploy records the values of a policy there'],
  ['cdktf_brokers_times', 'other stacks record there when their secrets were generated'],
  ['cdktf_brokers_users', 'a deploy records the declared users there'],
]);

/** Returns why a global parameter cannot be declared, if so. The name of a record ends with an id. */
export function findReservation(name: string): string | undefined {
  return BROKER_PARAMETERS.get(
    name.replace(/^(cdktf_brokers_(?:declared|managed|policy|times|users))_.*/, '$1'),
  );
}

/**
 * Checks a global parameter and returns its definition.
 * @throws ValidationError for a bad name, one that the broker sets itself, or a value that is not JSON
 */
export function globalParameterDefinition(
  subject: ErrorSubject,
  name: string,
  value: JsonValue,
): GlobalParameterDefinition {
  assertEntityName(subject, 'name', name);
  const reason = findReservation(name);
  if (reason !== undefined)
    throw new ValidationError(subject, `cannot be declared, since ${reason}: leave it out`);
  assertJson(subject, value);
  const text = JSON.stringify(value);
  assertNoPlaceholder(subject, text);
  return { name, value: JSON.parse(text) as JsonValue };
}

function assertJson(subject: ErrorSubject, value: unknown): void {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value))
    return;
  const isPlain =
    typeof value === 'object' && [Object.prototype, null].includes(Object.getPrototypeOf(value) as null);
  if (!isPlain && !Array.isArray(value)) {
    throw new ValidationError(
      subject,
      `value must be JSON, got ${kindOf(value)}: use strings, numbers, booleans, lists and plain objects`,
    );
  }
  for (const member of Object.values(value)) assertJson(subject, member);
}
