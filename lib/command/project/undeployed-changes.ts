/** Finds the changes of a stack's code that its Terraform state does not have. Asks no host and no cloud. */
import { createHash } from 'node:crypto';
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readState } from '../../core/terraform/cli/stack-state';
import { compareWithState, StoredExpression } from '../../core/terraform/cli/state-comparison';
import { instancesIn, StateResource } from '../../core/terraform/cli/state-file';
import { runTerraform } from '../../core/terraform/cli/terraform-process';
import { ConfigurationFile, referencesIn } from '../../core/terraform/expressions/references';
import { CACHED_CONFIGURATION } from './synth-cache';

const GENERATED = /\bterraform_data\.([\w-]+)\.triggers_replace\b/g;
const GENERATED_VARIABLE = 'cdktf_brokers_generated';
const QUOTED = /"(?:[^"\\]|\\.)*"/g;
const LIMIT_MILLISECONDS = 20_000;

type Configuration = ConfigurationFile & { readonly variable?: object };

export interface UndeployedChanges {
  /** The addresses of the resources that a deploy would create, change or destroy. */
  readonly resources: readonly string[];
  /** Why there may be more. @default all were compared */
  readonly problem?: string;
}

/** Never throws. @param directory of the synthesised stack. The copy of the last deploy has no changes */
export async function findUndeployedChanges(directory: string): Promise<UndeployedChanges> {
  const path = ['cdk.tf.json', CACHED_CONFIGURATION].map((name) => join(directory, name)).find(existsSync);
  if (path === undefined) return { resources: [] };
  try {
    const { resources: state = [] } = JSON.parse((await readState(directory)).trim() || '{}') as {
      readonly resources?: readonly StateResource[];
    };
    if (state.length === 0) return { resources: [], problem: 'the Terraform state is empty' };
    const file = JSON.parse(readFileSync(path, 'utf8')) as Configuration;
    const { changed, expressions } = compareWithState(file, state);
    const inputs = expressions.filter(dependsOnInputs);
    if (changed.length > 0 || inputs.length === 0) return { resources: changed };
    return compareDigests(inputs, await digestValues(directory, file, state, inputs));
  } catch (error) {
    // The parser's message quotes the state, which has secrets.
    const problem = error instanceof SyntaxError ? 'the state is not valid JSON' : (error as Error).message;
    return { resources: [], problem };
  }
}

/** Whether an expression reads variables or files, and otherwise only generated secrets. */
function dependsOnInputs({ template, stored }: StoredExpression): boolean {
  if (typeof stored !== 'string' || !/^\$\{.*\}$/.test(template)) return false;
  const code = template.replace(QUOTED, '').replace(GENERATED, '');
  return (
    /\bvar\.|\bfile\(/.test(code) &&
    !/timestamp\(|uuid\(/.test(code) &&
    referencesIn(code).every((each) => each.startsWith('var.'))
  );
}

function compareDigests(
  inputs: readonly StoredExpression[],
  digests: readonly (string | undefined)[],
): UndeployedChanges {
  const differing = inputs.filter(({ stored }, index) => {
    const digest = createHash('sha256').update(String(stored)).digest('hex');
    return (digests[index] ?? digest) !== digest;
  });
  const resources = [...new Set(differing.map(({ address }) => address))];
  return inputs.every((_, index) => digests[index] !== undefined)
    ? { resources }
    : { resources, problem: 'a variable has no value. Set each TF_VAR_NAME, as for a deploy' };
}

/**
 * Evaluates `inputs` in a configuration without providers and backend, so that Terraform takes no lock.
 * Returns the SHA-256 of each value, or undefined if it is unknown.
 */
async function digestValues(
  directory: string,
  { variable }: Configuration,
  state: readonly StateResource[],
  inputs: readonly StoredExpression[],
): Promise<readonly (string | undefined)[]> {
  const generated: Record<string, unknown> = {};
  const values = inputs.map(({ template }) =>
    template.replace(GENERATED, (_, name: string) => {
      generated[name] = instancesIn(state, name)[0]?.attributes.triggers_replace?.value;
      return `var.${GENERATED_VARIABLE}["${name}"]`;
    }),
  );
  // Relative paths lead to the same files from a folder beside the stack's.
  using folder = mkdtempDisposableSync(`${directory}-`);
  const variables = { ...variable, [GENERATED_VARIABLE]: { type: 'any', sensitive: true } };
  writeFileSync(
    join(folder.path, 'main.tf.json'),
    JSON.stringify({ variable: variables, locals: { values } }),
  );
  const output = await runTerraform(folder.path, ['console'], {
    input: '[for value in local.values : nonsensitive(sensitive(sha256(value)))]\n',
    variables: {
      TF_DATA_DIR: '.terraform',
      TF_WORKSPACE: 'default',
      [`TF_VAR_${GENERATED_VARIABLE}`]: JSON.stringify(generated),
    },
    limitMilliseconds: LIMIT_MILLISECONDS,
  });
  return [...output.matchAll(/^ {2}(?:"(\w{64})"|.*),\r?$/gm)].map(([, digest]) => digest);
}
