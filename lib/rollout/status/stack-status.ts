import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HostStatus } from '../agent/host-status';
import { Environment, evaluatedEnvironment, Resources } from './agent-environment';
import { isPlain, plain } from './plain-text';

/** A command that Terraform would run on this machine. */
interface LocalExec {
  readonly command: string;
  readonly environment: Environment;
}

/** A group and how its hosts stand. */
export interface GroupStatus {
  readonly name: string;
  readonly hosts: readonly HostStatus[];
}

/**
 * Asks how the hosts of a stack stand, by the agents that would roll it out. Nothing is asked of Terraform and its state.
 * @param directory of the synthesised stack, e.g. `cdktf.out/stacks/prod`
 * @throws Error with one sentence when the engine or the cloud does not answer
 */
export async function stackStatus(directory: string): Promise<readonly GroupStatus[]> {
  const text = readFileSync(join(directory, 'cdk.tf.json'), 'utf8');
  const { resource = {} } = JSON.parse(text) as { readonly resource?: Resources };
  return Promise.all(
    rollOuts(resource).map(async ({ command, environment }) => {
      const variables = { ...evaluatedEnvironment(resource, environment), ...tagsFor(resource, environment) };
      const { name } = JSON.parse(variables['BROKERS_GROUP'] ?? '{}') as { readonly name: string };
      const answer = await ask(command.replace(/ roll-out$/, ' status'), directory, variables);
      return { name, hosts: JSON.parse(answer) as HostStatus[] };
    }),
  );
}

function rollOuts(resources: Resources): readonly LocalExec[] {
  const data = Object.values(resources['terraform_data'] ?? {}) as {
    readonly provisioner?: readonly { readonly 'local-exec'?: LocalExec }[];
  }[];
  return data
    .flatMap(({ provisioner = [] }) => provisioner.map((each) => each['local-exec']))
    .filter((found) => found?.command.endsWith(' roll-out') === true) as LocalExec[];
}

/** The tags by which the instances of a group are found, in the variable for the agent; none on Docker. */
function tagsFor(resources: Resources, { BROKERS_MACHINES: machines = '' }: Environment): Environment {
  const [, name = ''] = /\$\{alicloud_instance\.([\w-]+)\.id\}/.exec(machines) ?? [];
  const instance = resources['alicloud_instance']?.[name] as
    | { readonly tags?: Readonly<Record<string, string>> }
    | undefined;
  if (instance === undefined) return {};
  const known = Object.entries(instance.tags ?? {})
    .filter(([, value]) => isPlain(value))
    .map((tag) => tag.map(plain));
  return { BROKERS_TAGS: JSON.stringify(Object.fromEntries(known) as object) };
}

function ask(command: string, directory: string, variables: Environment): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, {
      shell: true,
      cwd: directory,
      env: { ...process.env, ...variables },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let [stdout, stderr] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    child.on('error', reject);
    child.on('close', (code) => {
      if (code === 0) resolve(stdout);
      else reject(new Error(stderr.trim()));
    });
  });
}
