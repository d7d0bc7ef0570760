/**
 * The actions of the `simulator` command, which run after setup. Its options are described in
 * `bin/simulator.mjs`.
 */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { environmentVariables } from '../environment-variables';
import { MachineNetwork } from '../machines/network';
import { SimulatorProps, SimulatorStatus } from '../simulator';
import { askSimulator, ControlRequest } from './control';
import { RunningSimulator, StateFolder } from './state-folder';

export { parsePolicies } from '../provider/ram-policies';

const LOOK_MILLISECONDS = 200;
const DEFAULTS = { name: 'simulator', subnet: '172.28.0.0/16' };

/** The options that a user can set for a simulator. */
export type Choices = Partial<Omit<SimulatorProps, 'folder'>>;

/**
 * Starts a simulator as a background process, unless one is already running in `folder`.
 * @param choices unset options default to those of the previous simulator in `folder`
 * @param variables added to the environment of its process
 * @throws Error with its log when it does not start
 */
export async function start(
  folder: string,
  choices: Choices,
  variables: Readonly<Record<string, string>>,
): Promise<SimulatorStatus> {
  const state = new StateFolder(resolve(folder));
  const before = state.props;
  const props = { ...DEFAULTS, ...before, ...choices };
  if (before !== undefined && (before.name !== props.name || before.subnet !== props.subnet)) {
    throw new Error(
      `The simulator in ${folder} is ${before.name} with the addresses ${before.subnet}, got ${props.name} and ${props.subnet}: leave the options out, or take it away before with \`npx simulator down\`.`,
    );
  }
  if (state.runningSimulator === undefined) {
    state.create(props);
    await begin(state, variables);
  }
  return ask(folder, { ask: 'status' });
}

/**
 * Sends a request to the simulator of `folder`, and returns its new status.
 * @throws Error when no simulator runs, or when it rejects the request
 */
export function ask(folder: string, asked: ControlRequest): Promise<SimulatorStatus> {
  return askSimulator(requireRunningSimulator(folder).socket, asked);
}

/**
 * Returns the environment variables that point a command to the simulator in `folder` instead of the cloud.
 * They override the environment files of `project`. Overrides that this process already has take precedence.
 * @throws Error when no simulator runs
 */
export function variablesOf(folder: string, project = process.cwd()): Readonly<Record<string, string>> {
  const { environment, settings } = requireRunningSimulator(folder);
  const { subnet } = { ...DEFAULTS, ...new StateFolder(resolve(folder)).props };
  const replaceable = Object.entries({
    ...environmentVariables(join(project, 'environments'), settings, subnet),
    // The provider is already running rather than installed, so no registry has its hashes.
    BROKERS_SKIP_PROVIDER_LOCK: '1',
  }).filter(([name]) => process.env[name] === undefined);
  return { ...Object.fromEntries(replaceable), ...environment };
}

/** Stops the simulator process of `folder`, if it is running. Machines and load balancers keep running. */
export async function stop(folder: string): Promise<void> {
  const state = new StateFolder(resolve(folder));
  const running = state.runningSimulator;
  if (running === undefined) return;
  process.kill(running.pid, 'SIGTERM');
  while (state.runningSimulator !== undefined) await setTimeout(LOOK_MILLISECONDS);
}

/** Removes the simulator in `folder` and everything that it created, whether or not it is running. */
export async function remove(folder: string, choices: Choices): Promise<void> {
  await stop(folder);
  const state = new StateFolder(resolve(folder));
  await MachineNetwork.takeAway({ ...DEFAULTS, ...state.props, ...choices }.name);
  state.remove();
}

async function begin(state: StateFolder, variables: Readonly<Record<string, string>>): Promise<void> {
  const log = openSync(state.log, 'w', 0o600);
  const child = spawn(process.execPath, [join(__dirname, 'main.js'), state.path], {
    cwd: '/',
    detached: true,
    env: { ...process.env, ...variables },
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  while (state.runningSimulator === undefined) {
    if (child.exitCode !== null)
      throw new Error(`The simulator does not start:\n${readFileSync(state.log, 'utf8').trim()}`);
    await setTimeout(LOOK_MILLISECONDS);
  }
  child.unref();
}

function requireRunningSimulator(folder: string): RunningSimulator {
  const running = new StateFolder(resolve(folder)).runningSimulator;
  if (running === undefined)
    throw new Error(`No simulator runs in ${folder}: start one with \`npx simulator up\`.`);
  return running;
}
