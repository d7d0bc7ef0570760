/** Starts the agents of a synthesised stack without Terraform and its state. */
import { ChildProcess, spawn, StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { DeclaredGroup, REQUEST_VARIABLE } from '../agent/request';
import { MachineOperation, Operation, OPERATION_VARIABLE } from '../operator/operation';
import { resourcesIn, StackResource } from './stack-resources';

const INTERRUPTED = 130;

/** A command that Terraform would run on this machine. */
export interface LocalExec {
  readonly command: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/** An agent with its action, and the folder of its stack. */
export interface AgentCall extends LocalExec {
  readonly directory: string;
}

/** A group of a synthesised stack, and its agent. */
export interface GroupAgent extends AgentCall {
  /** Has markers in the place of values that only Terraform knows. */
  readonly request: DeclaredGroup;
}

/** @param directory of the synthesised stack, e.g. `cdktf.out/stacks/prod` */
export function groupAgents(directory: string): readonly GroupAgent[] {
  const rollOuts = provisionersIn(directory).filter(isRollOut);
  return rollOuts.flatMap(({ command, environment = {} }) => {
    const path = environment[REQUEST_VARIABLE];
    if (path === undefined) return [];
    const request = JSON.parse(readFileSync(join(directory, path), 'utf8')) as DeclaredGroup;
    const call = {
      command: command.replace(/roll-out$/, 'operate'),
      environment: { [REQUEST_VARIABLE]: path },
    };
    return [{ ...call, directory, request }];
  });
}

/** The agent of a set of machines that groups share. */
export interface MachineAgent extends AgentCall {
  readonly addresses: readonly string[];
  /** Name of the `terraform_data` whose id the machines know their state by. */
  readonly owner: string;
}

export function machineAgents(directory: string): readonly MachineAgent[] {
  return provisionersIn(directory).flatMap(({ command, environment = {} }) => {
    const { [REQUEST_VARIABLE]: path, BROKERS_STATE: state = '' } = environment;
    if (!command.endsWith(' prepare') || path === undefined) return [];
    const { pool } = JSON.parse(readFileSync(join(directory, path), 'utf8')) as {
      readonly pool: { readonly machines: readonly { readonly address: string }[] };
    };
    return {
      command: command.replace(/prepare$/, 'tend'),
      environment: { [REQUEST_VARIABLE]: path },
      directory,
      addresses: pool.machines.map(({ address }) => address),
      owner: state.split('.')[1] ?? '',
    };
  });
}

/** Lists the calls that tell the status of published ports. */
export function portAgents(directory: string): readonly AgentCall[] {
  return provisionersIn(directory)
    .filter(({ command }) => command.endsWith(' publish'))
    .map((call) => ({ ...call, command: `${call.command}-status`, directory }));
}

/** Lists all commands that Terraform would run for the stack in `directory`. */
export function provisionersIn(directory: string): readonly LocalExec[] {
  return resourcesIn(directory).flatMap(provisionersOf);
}

/** Lists the commands of one of the library's resources. */
export function provisionersOf({ type, values }: StackResource): readonly LocalExec[] {
  if (type !== 'terraform_data') return [];
  const provisioners = (values['provisioner'] ?? []) as readonly { readonly 'local-exec'?: LocalExec }[];
  return provisioners.flatMap((each) => each['local-exec'] ?? []);
}

/** Tells whether a command rolls out a group. */
export function isRollOut({ command }: LocalExec): boolean {
  return command.endsWith(' roll-out');
}

/** Runs an agent at this terminal, and resolves to its exit code. */
export async function tellAgent(agent: AgentCall, operation: Operation | MachineOperation): Promise<number> {
  const child = start(agent, operation, 'inherit');
  // The agent may have to start a service before it ends.
  const passOn = (signal: NodeJS.Signals): void => void child.kill(signal);
  process.on('SIGINT', passOn).on('SIGTERM', passOn);
  await once(child, 'close');
  process.off('SIGINT', passOn).off('SIGTERM', passOn);
  return child.exitCode ?? INTERRUPTED;
}

/**
 * Resolves to the JSON that an agent prints.
 * @param limitSeconds ends the agent after this time. There is no limit by default
 * @throws Error with the agent's reason when it fails
 */
export async function askAgent(
  agent: AgentCall,
  operation: Operation | MachineOperation,
  limitSeconds = 0,
): Promise<unknown> {
  const child = start(agent, operation, ['ignore', 'pipe', 'pipe'], limitSeconds * 1000);
  const read = async (stream: Readable | null): Promise<string> => (stream === null ? '' : text(stream));
  const [stdout, stderr] = await Promise.all([read(child.stdout), read(child.stderr), once(child, 'close')]);
  if (child.exitCode !== 0) throw new Error(stderr.trim());
  return JSON.parse(stdout);
}

function start(
  { command, environment, directory }: AgentCall,
  operation: Operation | MachineOperation,
  stdio: StdioOptions,
  timeout = 0,
): ChildProcess {
  const env = { ...process.env, ...environment, [OPERATION_VARIABLE]: JSON.stringify(operation) };
  // The command is `node PATH ACTION`.
  return spawn(process.execPath, command.split(' ').slice(1), { cwd: directory, env, stdio, timeout });
}
