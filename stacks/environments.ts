import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ValidationError } from '../lib/core/model/errors';
import { ARCHITECTURE_NAMES } from './architectures';
import { overridesOf, strayVariables } from './environment-variables';
import { EnvironmentSettings, parseSettings } from './settings';
import {
  isOfSites,
  parseSitesSettings,
  SITES_ARCHITECTURES,
  siteNames,
  SitesSettings,
} from './site-settings';
import { readText } from './text-file';
import { readYaml } from './yaml-text';

/** Names that stacks on the engine of this machine have. */
const STACKS_HERE: readonly string[] = [
  ...['local', ...ARCHITECTURE_NAMES, ...SITES_ARCHITECTURES],
  ...['rocketmq', 'rocketmq-2m-2s'],
];

/** An environment, of one network or of several sites. */
export type Environment = {
  readonly name: string;
  /** Its file, to be named in messages. */
  readonly source: string;
} & ({ readonly settings: EnvironmentSettings } | { readonly sites: SitesSettings });

/**
 * Every `<name>.yaml` or `<name>.yml` of a folder, ordered by name. A variable `BROKERS_<NAME>_<SETTING>` of the process environment takes
 * the place of a setting, e.g. `BROKERS_PROD_HOSTS=5` or `BROKERS_PROD_ZONES='[cn-beijing-h]'`, at every site where there are
 * several, and `BROKERS_<NAME>_<SITE>_<SETTING>` at one of them; it is read as YAML.
 * @param warn gets a sentence for each variable that has no effect, though it looks like one of a setting
 * @throws ValidationError for a setting that cannot be used, or a variable that names none
 */
export function readEnvironments(
  folder: string,
  variables: NodeJS.ProcessEnv,
  warn: (sentence: string) => void = () => undefined,
): readonly Environment[] {
  if (!existsSync(folder)) return [];
  const files = filesIn(folder);
  const read = files.map(({ name, path }) => {
    const source = join(basename(folder), basename(path));
    if (files.filter((other) => other.name === name).length > 1)
      throw new ValidationError(source, `another file is called ${name} as well: keep one of them`);
    if (STACKS_HERE.includes(name) || !/^[a-z][a-z0-9-]*$/.test(name)) {
      throw new ValidationError(
        source,
        `an environment is named after its file: use lower-case letters, digits and hyphens, and none of ${STACKS_HERE.join(', ')}`,
      );
    }
    return { name, source, values: readYaml(source, readText(path, source)) ?? {} };
  });
  const scopes = read.flatMap(({ name, values }) => [
    name,
    ...siteNames(values).map((site) => `${name}-${site}`),
  ]);
  const chosenFor = (scope: string) => overridesOf(scope, scopes, variables);
  strayVariables(scopes, variables).forEach(warn);
  return read.map(({ name, source, values }) => {
    const chosen = chosenFor(name);
    if (!isOfSites(values)) return { name, source, settings: parseSettings(source, values, chosen) };
    const ofSites = siteNames(values).map((site) => [site, chosenFor(`${name}-${site}`)] as const);
    return { name, source, sites: parseSitesSettings(source, values, chosen, Object.fromEntries(ofSites)) };
  });
}

/** Files of environments by name. Those that editors and systems hide are none. */
function filesIn(folder: string): readonly { readonly name: string; readonly path: string }[] {
  const files = readdirSync(folder).flatMap((file) => {
    const [, name] = /^([^.].*)\.ya?ml$/i.exec(file) ?? [];
    const path = join(folder, file);
    const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
    return name === undefined || !isFile ? [] : [{ name, path }];
  });
  return files.sort((one, other) => (one.name < other.name ? -1 : 1));
}
