/** Reads the Terraform state of a synthesised stack. Needs no provider, takes no lock, and never writes. */
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { checkFormat, FormatResource } from '../../model/deployment/deployment-format';
import { runTerraform, TerraformError } from './terraform-process';
import { Backend, findLocalState, findUnusableState } from './truncated-state';

/** Stands in for `cdk.tf.json` beside a copied manifest, and has only the backend. */
export const BACKEND_FILE = 'backend.json';
const LIMIT_MILLISECONDS = 20_000;
/** The agents of one command share a download, but `status --watch` must notice a deploy. */
const REUSE_MILLISECONDS = 30_000;

/** The ids in a Terraform state that identify its deployments. */
export interface DeploymentIds {
  /** ECS instances. */
  readonly instances: readonly string[];
  /** Docker networks, and the resources whose ids the engines and servers store as their owner. */
  readonly owners: readonly string[];
  /** Why the state cannot be read. */
  readonly problem?: string;
}

interface Resource {
  readonly mode: string;
  readonly type: string;
  readonly instances: readonly {
    readonly attributes: { readonly id?: string; readonly triggers_replace?: { value: unknown } | null };
  }[];
}

const downloads = new Map<string, { readonly at: number; readonly text: Promise<string> }>();

/** Returns the ids that identify the deployments of a state, or why it cannot be read. */
export async function readStateIds(directory: string): Promise<DeploymentIds> {
  try {
    const { resources = [] } = JSON.parse((await readState(directory)).trim() || '{}') as {
      readonly resources?: readonly Resource[];
    };
    const idsOf = (...types: readonly string[]): readonly string[] =>
      resources
        .flatMap(({ mode, type, instances }) => (mode === 'managed' && types.includes(type) ? instances : []))
        // Generated secrets own nothing, and thousands of them would not fit into a variable.
        .filter(({ attributes }) => typeof attributes.triggers_replace?.value !== 'string')
        .flatMap(({ attributes }) => attributes.id ?? []);
    return { instances: idsOf('alicloud_instance'), owners: idsOf('terraform_data', 'docker_network') };
  } catch (error) {
    // The parser's message quotes the state, which has secrets.
    const problem = error instanceof SyntaxError ? 'it is not valid JSON' : (error as Error).message;
    return { instances: [], owners: [], problem };
  }
}

/** Works as `checkFormat`. A state that cannot be read passes, since `readStateIds` reports that. */
export async function checkStateFormat(directory: string): Promise<string | undefined> {
  try {
    const { resources } = JSON.parse(await readState(directory)) as {
      readonly resources: readonly FormatResource[];
    };
    return checkFormat(basename(directory), resources);
  } catch {
    return undefined;
  }
}

/** Returns the folder that a deploy has initialised with the backend of the stack in `directory`, if any. */
export function findPreparedFolder(directory: string): string | undefined {
  const folder = findDeployFolder(directory);
  const isPrepared =
    existsSync(join(folder, '.terraform')) && renderBackend(folder) === renderBackend(directory);
  return isPrepared ? folder : undefined;
}

/** Renders a configuration that has only the backend of the stack in `directory`. */
export function renderBackend(directory: string): string {
  return JSON.stringify({ terraform: readBackend(directory) });
}

function readBackend(directory: string): Backend {
  const path = ['cdk.tf.json', BACKEND_FILE].map((name) => join(directory, name)).find(existsSync);
  const { terraform } = readJson(path) as { readonly terraform?: Backend };
  return { backend: terraform?.backend, cloud: terraform?.cloud };
}

/** Commands synthesise into a temporary folder, but relative paths begin where `cdktf` runs Terraform. */
export function findDeployFolder(directory: string): string {
  const { output = 'cdktf.out' } = readJson('cdktf.json') as { readonly output?: string };
  return resolve(output, 'stacks', basename(directory));
}

function readJson(path: string | undefined): unknown {
  return path !== undefined && existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/** @throws Error with the fix, if the local state of the stack in `directory` is truncated */
export function assertWholeState(directory: string): void {
  const folder = findDeployFolder(directory);
  const problem = findUnusableState(findLocalState(readBackend(directory), folder), folder);
  if (problem !== undefined) throw new Error(problem);
}

/** Returns the state as JSON, or an empty string without one. @throws Error if it cannot be read */
export async function readState(directory: string): Promise<string> {
  const folder = findDeployFolder(directory);
  const path = findLocalState(readBackend(directory), folder);
  const hasWorkspace =
    Boolean(process.env['TF_WORKSPACE']) || existsSync(join(folder, '.terraform/environment'));
  if (path !== undefined && !hasWorkspace) {
    assertWholeState(directory);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }
  const last = downloads.get(directory);
  if (last !== undefined && Date.now() - last.at < REUSE_MILLISECONDS) return last.text;
  const text = downloadState(directory);
  downloads.set(directory, { at: Date.now(), text });
  return text;
}

async function downloadState(directory: string): Promise<string> {
  const prepared = existsSync(join(directory, '.terraform')) ? directory : findPreparedFolder(directory);
  if (prepared !== undefined) return runBriefly(prepared, 'state', 'pull');
  using folder = mkdtempDisposableSync(join(tmpdir(), 'brokers-state-'));
  writeFileSync(join(folder.path, 'cdk.tf.json'), renderBackend(directory));
  // `init` sets up the backend before it fails to find the providers, which a pull does not need.
  const failure = await runBriefly(folder.path, 'init', '-plugin-dir=.').then(
    () => undefined,
    (error: unknown) => error as Error,
  );
  if (failure !== undefined && !existsSync(join(folder.path, '.terraform/terraform.tfstate'))) throw failure;
  return await runBriefly(folder.path, 'state', 'pull');
}

/** @throws Error with a reason of one line */
async function runBriefly(directory: string, ...args: readonly string[]): Promise<string> {
  const options = { variables: { TF_DATA_DIR: '.terraform' }, limitMilliseconds: LIMIT_MILLISECONDS };
  return runTerraform(directory, args, options).catch((error: unknown) => {
    throw error instanceof TerraformError ? new Error(error.summary, { cause: error }) : error;
  });
}
