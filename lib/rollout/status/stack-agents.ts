/** Starts the agents of a synthesised stack without Terraform and its state. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { CommandResult } from '../agent/engine';
import { REQUEST_VARIABLE } from '../agent/request';

/** A command that Terraform would run on this machine. */
interface LocalExec {
  readonly command: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/** The part of `cdk.tf.json` that names the agents and their requests. */
interface SynthesisedStack {
  readonly resource?: {
    readonly terraform_data?: Readonly<
      Record<string, { readonly provisioner?: readonly { readonly 'local-exec'?: LocalExec }[] }>
    >;
  };
}

/** An agent with its action, and the folder of its stack. */
export interface AgentCall extends LocalExec {
  readonly directory: string;
}

/**
 * Lists the calls of `action`: one for each group, and for `status` one for the published ports.
 * @param directory of the synthesised stack, e.g. `cdktf.out/stacks/prod`
 */
export function groupAgents(directory: string, action: 'status' | 'repair'): readonly AgentCall[] {
  const { resource } = JSON.parse(readFileSync(join(directory, 'cdk.tf.json'), 'utf8')) as SynthesisedStack;
  return Object.values(resource?.terraform_data ?? {})
    .flatMap(({ provisioner = [] }) => provisioner.flatMap((each) => each['local-exec'] ?? []))
    .flatMap(({ command, environment = {} }): AgentCall[] => {
      if (action === 'status' && command.endsWith(' publish'))
        return [{ command: `${command}-status`, environment, directory }];
      const request = environment[REQUEST_VARIABLE];
      if (request === undefined || !command.endsWith(' roll-out')) return [];
      const own = { [REQUEST_VARIABLE]: request };
      return [{ command: command.replace(/roll-out$/, action), environment: own, directory }];
    });
}

/** Runs an agent to its end. */
export async function startAgent({ command, environment, directory }: AgentCall): Promise<CommandResult> {
  const child = spawn(command, {
    shell: true,
    cwd: directory,
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code: child.exitCode ?? 1, stdout, stderr };
}
