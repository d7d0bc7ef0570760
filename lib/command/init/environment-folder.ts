/** Inspects the place where `init --yaml` puts its environment. */
import { existsSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, parse, relative, resolve, sep } from 'node:path';
import { PROGRAM_FILE } from './cdktf-cli';
import { ENVIRONMENT, ENVIRONMENT_FOLDER } from './environment-starter';

const PACKAGE = 'cdktf-brokers';
/** Requires no top-level setting, since a site or a variable may supply it. Synth reports missing ones. */
const SCHEMA = 'environment.schema.json';

/**
 * Returns a note if the folder already has YAML files, which the new program will read too.
 * @throws Error if the name of the folder or of the environment is taken
 */
export function checkEnvironmentFolder(): readonly string[] {
  if (lstatSync(ENVIRONMENT_FOLDER, { throwIfNoEntry: false }) === undefined) return [];
  if (statSync(ENVIRONMENT_FOLDER, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new Error(
      `${ENVIRONMENT_FOLDER} already exists, and is not a folder. Run init in a folder without it.`,
    );
  const files = readdirSync(ENVIRONMENT_FOLDER).filter((file) => /^[^.].*\.ya?ml$/i.test(file));
  const taken = files.find((file) => parse(file).name.toLowerCase() === ENVIRONMENT);
  if (taken !== undefined)
    throw new Error(
      `${ENVIRONMENT_FOLDER}/${taken} already exists. Move it away, or run init in another folder.`,
    );
  if (files.length === 0) return [];
  return [
    `${PROGRAM_FILE} also reads ${files.join(', ')} in ${ENVIRONMENT_FOLDER}. Move any file that is not for ${PACKAGE}.`,
  ];
}

/** Returns the path from the folder of environments to the installed JSON schema. */
export function findSchema(): string {
  // A link in node_modules survives an upgrade, unlike its target. Yarn's Plug'n'Play has no such link.
  const linked = (createRequire(resolve(PROGRAM_FILE)).resolve.paths(PACKAGE) ?? [])
    .map((folder) => join(folder, PACKAGE, SCHEMA))
    .find((path) => existsSync(path));
  return relative(ENVIRONMENT_FOLDER, linked ?? join(__dirname, '../../../..', SCHEMA)).replaceAll(sep, '/');
}
