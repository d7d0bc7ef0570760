/** Finds out which resources of a stack generate the secrets that its hosts have. */
import { Marker, REQUEST_VARIABLE, VALUE_VARIABLE } from '../rollout/agent/request';
import { GroupAgent, isRollOut, provisionersIn } from '../rollout/status/stack-agents';

/** Matches a value that is a generated secret itself, and not derived from one. */
const GENERATED = /^\$\{[\w(]+\(terraform_data\.([\w-]+)\.triggers_replace\)+\}$/;
/** An answer through a cloud may have 24 kB, and a secret takes up to 160 bytes. */
const AT_ONCE = 100;

/** A generated secret on the hosts of a group. */
export interface GeneratedSecret {
  readonly service: string;
  /** Its name on the hosts. */
  readonly name: string;
  /** Name of its `terraform_data`. */
  readonly resource: string;
}

/** Lists each generated secret of a group once. */
export function generatedSecretsOf({
  request,
  directory,
  environment,
}: GroupAgent): readonly GeneratedSecret[] {
  const values = provisionersIn(directory).find(
    (each) => isRollOut(each) && each.environment?.[REQUEST_VARIABLE] === environment?.[REQUEST_VARIABLE],
  )?.environment;
  const found = new Map<string, GeneratedSecret>();
  for (const { name: service, secrets } of request.hosts.flatMap(({ services }) => services)) {
    for (const { name, value } of secrets) {
      const [number] = (value as Marker)['@secret'] ?? [];
      const [, resource] = GENERATED.exec(values?.[`${VALUE_VARIABLE}${number}`] ?? '') ?? [];
      if (resource !== undefined && !found.has(name)) found.set(name, { service, name, resource });
    }
  }
  return [...found.values()];
}

/**
 * Asks for the values of `secrets`, some at a time. Resolves to those that are told, by their resource.
 * @param ask resolves to values by the names on the hosts
 */
export async function valuesOf(
  secrets: readonly GeneratedSecret[],
  ask: (names: readonly string[]) => Promise<unknown>,
): Promise<ReadonlyMap<string, string>> {
  const values = new Map<string, string>();
  for (let first = 0; first < secrets.length; first += AT_ONCE) {
    const some = secrets.slice(first, first + AT_ONCE);
    const told = new Map(Object.entries((await ask(some.map(({ name }) => name))) as Record<string, string>));
    for (const { name, resource } of some) {
      const value = told.get(name);
      if (value !== undefined) values.set(resource, value);
    }
  }
  return values;
}
