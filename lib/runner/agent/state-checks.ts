/** Checks the state of the stack in the current folder, while Terraform plans it. */
import { existsSync, readFileSync } from 'node:fs';
import type { StateResource } from '../../core/terraform/cli/state-file';
import { runTerraform } from '../../core/terraform/cli/terraform-process';
import {
  Backend,
  describeTruncatedState,
  findLocalState,
  findTruncatedState,
} from '../../core/terraform/cli/truncated-state';
import type { ConfigurationFile } from '../../core/terraform/expressions/references';
import { listReleasedKeys } from '../../core/terraform/guards/guard-names';
import { ClusterNaming, findNamingChange } from '../../migrations/plain-names';
import { findUnguardedLoss } from '../../migrations/unguarded-state';
import { findStaleKeyEntry } from './key-checks';

const CONFIGURATION = 'cdk.tf.json';

type Stack = ConfigurationFile & { readonly terraform: Backend; readonly output?: object };

/** Finds a local state that is truncated, or from which the plan would delete what no guard protects. */
export function findStateProblem(): string | undefined {
  if (!existsSync(CONFIGURATION)) return undefined;
  const stack = readStack();
  const path = findStateFile(stack);
  if (path === undefined) return undefined;
  const truncated = findTruncatedState(path, process.cwd());
  if (truncated) return describeTruncatedState(truncated);
  const { resources = [] } = readState(path);
  return findStaleKeyEntry(listReleasedKeys(stack), resources) ?? findUnguardedLoss(stack, resources);
}

export function hasLocalState(): boolean {
  return findLocalState(readStack().terraform, process.cwd()) !== undefined;
}

/** Finds a cluster whose `plainNames` differs from what the state has, in any backend. */
export async function findNamingProblem(clusters: readonly ClusterNaming[]): Promise<string | undefined> {
  const stack = readStack();
  const path = findStateFile(stack);
  const stored = path === undefined ? await readRemoteOutputs() : (readState(path).outputs ?? {});
  return findNamingChange(clusters, Object.keys(stack.output ?? {}), Object.keys(stored));
}

function readStack(): Stack {
  return JSON.parse(readFileSync(CONFIGURATION, 'utf8')) as Stack;
}

function findStateFile({ terraform }: Stack): string | undefined {
  const hasWorkspace = Boolean(process.env['TF_WORKSPACE']) || existsSync('.terraform/environment');
  return hasWorkspace ? undefined : findLocalState(terraform, process.cwd());
}

/** A missing or empty file is that of a first deploy, unless `findTruncatedState` rejects the plan. */
function readState(path: string): {
  readonly resources?: readonly StateResource[];
  readonly outputs?: object;
} {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as object;
  } catch {
    return {};
  }
}

/** This command takes no lock, so it works while the plan holds one. */
async function readRemoteOutputs(): Promise<object> {
  try {
    return JSON.parse(await runTerraform('.', ['output', '-json'], { variables: {} })) as object;
  } catch (error) {
    throw new Error(
      `Cannot read the outputs of the state. If this plan runs in another program, such as tofu, name it in TERRAFORM_BINARY_NAME.\n${(error as Error).message}`,
      { cause: error },
    );
  }
}
