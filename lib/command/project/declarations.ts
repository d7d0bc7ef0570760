/** Runs `status` and `repair` for what a stack declares on clusters that it does not run. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { findDeployFolder, renderBackend } from '../../core/terraform/cli/stack-state';
import { Terraform } from '../../core/terraform/cli/terraform';
import { toDriftStatus } from '../../rollout/agent/health/drift-status';
import { describeDifference } from '../../rollout/agent/health/drift-text';
import { readInput } from '../../rollout/agent/input';
import { askAgent, DeclarationsAgent, declarationsAgents, runAgent } from '../../rollout/stack/stack-agents';
import { agentVariablesOf, resourcesIn } from '../../rollout/stack/stack-resources';
import { DeclarationsStatus } from '../../rollout/status/declarations-status';
import { Project, Stack } from './project';

const LOCAL = 'cdktf_brokers_declarations';

/** An agent that has the values from the state, or the reason why it cannot run. */
export type PreparedDeclarations = DeclarationsStatus & { readonly agent?: DeclarationsAgent };

/** Gives the agents of `stack` their passwords, which only Terraform knows. */
export async function prepareDeclarations(stack: Stack): Promise<readonly PreparedDeclarations[]> {
  const listed = declarationsAgents(stack.directory);
  if (listed.length === 0) return [];
  try {
    // A cached stack has only its manifest, so it is synthesised again.
    const whole = existsSync(join(stack.directory, 'cdk.tf.json'))
      ? stack
      : Project.synthesise().stack(stack.name);
    const terraform = await Terraform.withProvidersOfDeploy(whole);
    const prepared: PreparedDeclarations[] = [];
    for (const agent of declarationsAgents(whole.directory)) prepared.push(await prepare(terraform, agent));
    return prepared;
  } catch (error) {
    return listed.map(({ name }) => ({ name, uncompared: (error as Error).message }));
  }
}

export async function compareDeclarations({
  agent,
  ...status
}: PreparedDeclarations): Promise<DeclarationsStatus> {
  if (agent === undefined) return status;
  try {
    return { ...status, drift: [], ...toDriftStatus(await askAgent(agent, { command: 'status' })) };
  } catch (error) {
    return { ...status, uncompared: (error as Error).message };
  }
}

/**
 * Resolves to whether the repair has succeeded.
 * @param hasHosts the commands need no state for such a stack, so they skip what they cannot compare
 */
export async function repairDeclarations(stack: Stack, hasHosts: boolean): Promise<boolean> {
  let succeeds = true;
  for (const prepared of await prepareDeclarations(stack)) {
    const { name, drift, differences = [], uncompared } = await compareDeclarations(prepared);
    if (prepared.agent === undefined || drift === undefined) {
      const reason = uncompared ?? `the code is not deployed. Run: npx cdktf deploy ${stack.name}`;
      console.error(`Cannot repair the declarations on ${name}: ${reason}`);
      succeeds &&= hasHosts;
    } else if (drift.length === 0) console.log(`${name}: matches the code`);
    else {
      // The agent prints the kept values and the locked users.
      for (const each of differences) console.log(`${name}: ${describeDifference(each)}`);
      if ((await runAgent(prepared.agent, { command: 'repair' })) !== 0) succeeds = false;
    }
  }
  return succeeds;
}

/** Evaluates the variables that a deploy gives to the agent, unless the state has other declarations. */
async function prepare(terraform: Terraform, agent: DeclarationsAgent): Promise<PreparedDeclarations> {
  const { name, directory, resource } = agent;
  const step = resourcesIn(directory).find(
    (each) => each.type === 'terraform_data' && each.name === resource,
  );
  const values = {
    environment: step && agentVariablesOf(step),
    declared: step?.values['triggers_replace'] ?? null,
    deployed: `\${terraform_data.${resource}.triggers_replace}`,
  };
  const found = (await evaluate(terraform, directory, values)) as typeof values | undefined;
  if (found?.environment !== undefined) {
    const isDeployed = JSON.stringify(found.declared) === JSON.stringify(found.deployed);
    return isDeployed
      ? { name, agent: { ...agent, input: readInput(found.environment), values: found.environment } }
      : { name, isUndeployed: true };
  }
  // The console treats a variable without a value like a resource that is not in the state.
  for (const variable of new Set(JSON.stringify(values.environment).match(/(?<=[({ ]var\.)[\w-]+/g)))
    if ((await evaluate(terraform, directory, `\${var.${variable}}`)) === undefined)
      return {
        name,
        uncompared: `the variable ${variable} has no value. Set TF_VAR_${variable}, as for a deploy.`,
      };
  return { name, isUndeployed: true };
}

/** Evaluates the templates in `value` against the state. Returns undefined if a part is unknown. */
async function evaluate(terraform: Terraform, directory: string, value: unknown): Promise<unknown> {
  // The console reads no line longer than 64 KiB.
  const file = join(directory, `${LOCAL}.tf.json`);
  writeFileSync(file, JSON.stringify({ locals: { [LOCAL]: value } }));
  try {
    const output = await terraform.run(
      ['console', `-state=${resolveStatePath(directory)}`],
      `nonsensitive(sensitive(base64encode(jsonencode(local.${LOCAL}))))\n`,
    );
    const [, encoded] = /^"([\w+/=]+)"\r?$/m.exec(output) ?? [];
    return encoded === undefined ? undefined : JSON.parse(Buffer.from(encoded, 'base64').toString());
  } finally {
    rmSync(file, { force: true });
  }
}

/**
 * The console ignores the path of a local backend unless its option `-state` is empty. A relative path begins
 * in the folder of a deploy.
 */
function resolveStatePath(directory: string): string {
  type Configuration = { terraform: { backend?: { local?: { path?: string } } } };
  const local = (JSON.parse(renderBackend(directory)) as Configuration).terraform.backend?.local;
  const path = local?.path ?? 'terraform.tfstate';
  return local === undefined || isAbsolute(path) ? '' : resolve(findDeployFolder(directory), path);
}
