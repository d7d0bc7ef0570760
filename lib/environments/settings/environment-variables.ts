import { ValidationError } from '../../core/model/errors';
import { nearest } from '../../core/model/text/nearest';
import { PRODUCTS } from '../products/adapters';
import { CLUSTER_SETTING_NAMES } from '../schema/cluster-schema';
import { SETTING_NAMES } from '../schema/settings-schema';
import { VariableSettings } from './settings';
import { readYaml } from './yaml-text';

/** Maps the suffix of each variable to its setting. */
const SETTINGS: ReadonlyMap<string, string> = new Map(
  SETTING_NAMES.map((setting) => [toUpperSnakeCase(setting), setting]),
);
/** Unrelated variables whose suffix looks like that of a setting. */
const OTHERS = ['proxy', ...Object.keys(PRODUCTS)].map((kind) => `BROKERS_${kind.toUpperCase()}_IMAGE`);

/**
 * Reads the variables of one environment or site.
 * @param scopes all environments and sites. BROKERS_PROD_EU_REGION belongs to prod-eu if that exists
 * @throws ValidationError for a variable that names no setting, or whose value is not YAML
 */
export function overridesOf(
  scope: string,
  scopes: readonly string[],
  variables: NodeJS.ProcessEnv,
): VariableSettings {
  const prefix = prefixOf(scope);
  const others = scopes.filter((other) => other.startsWith(`${scope}-`)).map(prefixOf);
  const values: Record<string, unknown> = {};
  const chosen: Record<string, string> = {};
  for (const [variable, text] of Object.entries(variables).sort()) {
    if (!variable.startsWith(prefix) || text === undefined) continue;
    if (others.some((other) => variable.startsWith(other))) continue;
    const setting = SETTINGS.get(variable.slice(prefix.length));
    if (setting === undefined) throw new ValidationError(variable, describeUnknownVariable(scope, variable));
    values[setting] = readYaml(variable, text);
    chosen[setting] = variable;
  }
  return { values, variables: chosen };
}

function describeUnknownVariable(scope: string, variable: string): string {
  const prefix = prefixOf(scope);
  const key = CLUSTER_SETTING_NAMES.find((name) => variable === `${prefix}${toUpperSnakeCase(name)}`);
  const fix =
    key === undefined
      ? `write the settings of a cluster in the file, or use ${prefix} followed by one of ${[...SETTINGS.keys()].join(', ')}`
      : `write ${key} in an entry of clusters, in the file or in ${prefix}CLUSTERS`;
  return `is not a top-level setting of ${scope}: ${fix}`;
}

/** Returns a warning for each variable that looks like a setting, but matches no environment or site. */
export function strayVariables(scopes: readonly string[], variables: NodeJS.ProcessEnv): readonly string[] {
  const prefixes = scopes.map(prefixOf);
  return Object.keys(variables)
    .sort()
    .filter(
      (variable) => !OTHERS.includes(variable) && !prefixes.some((prefix) => variable.startsWith(prefix)),
    )
    .flatMap((variable) => {
      const [, rest = ''] = /^BROKERS_(.+)$/i.exec(variable) ?? [];
      const setting = [...SETTINGS.keys()].find((end) => rest.toUpperCase().endsWith(`_${end}`));
      if (setting === undefined) return [];
      const known = prefixes.map((prefix) => `${prefix}${setting}`);
      const fix =
        known.length === 0
          ? 'there is no environment'
          : `use ${nearest(variable, known) ?? known.join(', ')}`;
      return [`${variable} matches no environment and has no effect: ${fix}`];
    });
}

function prefixOf(name: string): string {
  return `BROKERS_${toUpperSnakeCase(name)}_`;
}

/** `instanceType` as `INSTANCE_TYPE`, `dataDiskGiB` as `DATA_DISK_GIB`, `prod-eu` as `PROD_EU`. */
function toUpperSnakeCase(text: string): string {
  return text
    .replace(/[A-Z](?=[a-z])/g, '_$&')
    .replace(/-/g, '_')
    .toUpperCase();
}
