import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ValidationError } from '../../core/model/errors';
import { LIMITS } from '../../core/model/input-limits';
import { readTextFile } from '../../core/model/text/text-file';
import { convertEnvironmentFile } from '../../migrations/environment-file';
import { EnvironmentSettings } from '../schema/settings-schema';
import { isRecord } from '../schema/values';
import { overridesOf, strayVariables } from './environment-variables';
import { describeLookalikes } from './lookalikes';
import { parseSettings } from './settings';
import { isOfSites, parseSitesSettings, siteNames, SitesSettings } from './site-settings';
import { readYaml } from './yaml-text';

/** An environment, of one network or of several sites. */
export type Environment = {
  readonly name: string;
  /** Its file, to be named in messages. */
  readonly source: string;
} & ({ readonly settings: EnvironmentSettings } | { readonly sites: SitesSettings });

/**
 * Reads every `<name>.yaml` or `<name>.yml` in a folder, ordered by name.
 *
 * A variable `BROKERS_<NAME>_<SETTING>` overrides a top-level setting, e.g. `BROKERS_PROD_MIRRORS=china`. Its
 * value is parsed as YAML. `BROKERS_<NAME>_<SITE>_<SETTING>` overrides a setting at one site.
 * @param warn receives a warning for each variable that looks like a setting but has no effect, and
 * for characters in a file that look like YAML's syntax but are text
 * @param taken the names of the app's other stacks
 * @throws ValidationError for an invalid setting, or a variable that matches no setting
 */
export function readEnvironments(
  folder: string,
  variables: Readonly<Record<string, string | undefined>>,
  warn: (sentence: string) => void = () => undefined,
  taken: readonly string[] = [],
): readonly Environment[] {
  if (!existsSync(folder)) return [];
  const files = filesIn(folder);
  const read = files.map(({ name, path }) => {
    const source = join(basename(folder), basename(path));
    if (files.filter((other) => other.name === name).length > 1)
      throw new ValidationError(source, `another file also has the name ${name}: keep only one of them`);
    if (taken.includes(name) || !/^[a-z][a-z0-9-]*$/.test(name)) {
      const others = taken.length === 0 ? '' : `, and none of ${taken.join(', ')}`;
      throw new ValidationError(
        source,
        `an environment is named after its file: use lower-case letters, digits and hyphens${others}`,
      );
    }
    // A lone CR ends a line, as in YAML's specification.
    const text = readTextFile(path, LIMITS.textFileBytes, source).replace(/\r(?!\n)/g, '\n');
    const lookalikes = describeLookalikes(text);
    const values = addCause(source, lookalikes, () => readYaml(source, text)) ?? {};
    const converted = isRecord(values) && !('clusters' in values) ? convertEnvironmentFile(text) : undefined;
    if (converted !== undefined) {
      throw new ValidationError(
        source,
        'has no clusters. Replace the text of the file with the following, which describes the same deployment:' +
          `\n\n${converted}`,
      );
    }
    return { name, source, values, lookalikes };
  });
  const scopes = read.flatMap(({ name, values }) => [
    name,
    ...siteNames(values).map((site) => `${name}-${site}`),
  ]);
  const readOverrides = (scope: string) => overridesOf(scope, scopes, variables);
  for (const warning of strayVariables(scopes, variables)) warn(warning);
  const parse = (name: string, source: string, values: unknown): Environment => {
    const chosen = readOverrides(name);
    if (!isOfSites(values)) return { name, source, settings: parseSettings(source, values, chosen) };
    const ofSites = siteNames(values).map((site) => [site, readOverrides(`${name}-${site}`)] as const);
    return { name, source, sites: parseSitesSettings(source, values, chosen, Object.fromEntries(ofSites)) };
  };
  return read.map(({ name, source, values, lookalikes }) => {
    const environment = addCause(source, lookalikes, () => parse(name, source, values));
    if (lookalikes !== undefined) warn(`${source}: ${lookalikes}. If it is meant as text, put it in quotes.`);
    return environment;
  });
}

/** Runs `read`, and puts the likely `cause` before its error. */
function addCause<Result>(source: string, cause: string | undefined, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (cause === undefined || !(error instanceof ValidationError)) throw error;
    throw new ValidationError(source, `${cause}. It is the likely cause of this error:\n${error.message}`);
  }
}

/** Lists the environment files by name, without hidden files. */
function filesIn(folder: string): readonly { readonly name: string; readonly path: string }[] {
  const files = readdirSync(folder).flatMap((file) => {
    const [, name] = /^([^.].*)\.ya?ml$/i.exec(file) ?? [];
    const path = join(folder, file);
    const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
    return name === undefined || !isFile ? [] : [{ name, path }];
  });
  return files.sort((one, other) => (one.name < other.name ? -1 : 1));
}
