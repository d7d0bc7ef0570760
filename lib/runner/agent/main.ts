/** The program of the `external` data sources that look at the computer on which Terraform runs. */
import { existsSync, readFileSync } from 'node:fs';
import { describeMissingCredentials } from '../../alicloud/agent/api/credential-variables';
import { withCommandPrefix } from '../../core/model/command-prefix';
import type { RunnerAction } from '../../core/terraform/blocks/runner-query';
import {
  Backend,
  describeTruncatedState,
  findLocalState,
  findTruncatedState,
} from '../../core/terraform/cli/truncated-state';
import type { ConfigurationFile } from '../../core/terraform/expressions/references';
import { findUnguardedLoss, readLocalState } from '../../migrations/unguarded-state';
import { resolveEngine } from '../../docker/docker-contexts';
import { keepTerminalOpen } from './terminal';

const ACTIONS: Readonly<Record<RunnerAction, (argument?: string) => object>> = {
  plan: () => {
    keepTerminalOpen(process.env);
    return failWith(findStateProblem(process.cwd()));
  },
  'docker-engine': (engine) => resolveEngine('DockerPlatform', engine, process.env),
  'cloud-credentials': () => failWith(describeMissingCredentials(process.env)),
};

function findStateProblem(folder: string): string | undefined {
  const hasWorkspace = Boolean(process.env['TF_WORKSPACE']) || existsSync('.terraform/environment');
  if (hasWorkspace || !existsSync('cdk.tf.json')) return undefined;
  const stack = JSON.parse(readFileSync('cdk.tf.json', 'utf8')) as ConfigurationFile & { terraform: Backend };
  const path = findLocalState(stack.terraform, folder);
  const truncated = findTruncatedState(path, folder);
  return truncated ? describeTruncatedState(truncated) : findUnguardedLoss(stack, readLocalState(folder));
}

function failWith(problem: string | undefined): object {
  if (problem !== undefined) throw new Error(problem);
  return {};
}

try {
  const [action, argument] = process.argv.slice(2);
  console.log(JSON.stringify(ACTIONS[action as RunnerAction](argument)));
} catch (error) {
  console.error(withCommandPrefix((error as Error).message));
  process.exitCode = 1;
}
