import { spawnSync } from 'node:child_process';
import { run } from '../../../scripts/command';

/** Enough attempts for at least 5 s, because pausing a broker that writes a lot often fails. */
const ATTEMPTS = 25;
const PAUSE_MILLISECONDS = 200;

/** A command with its arguments. It must be safe to repeat. */
export interface Step {
  readonly command: readonly [program: string, ...args: string[]];
  /** If the output matches, a failed command counts as successful. @default none */
  readonly doneAlready?: RegExp;
}

/** The steps of a fault, as data, so that it can be reverted even if the injection stops halfway. */
export interface Injection {
  /** Human-readable target, e.g. the name of the host. */
  readonly target: string;
  /** Hosts that cannot reach a majority while the fault is active. @default none */
  readonly isolated?: readonly string[];
  readonly inject: readonly Step[];
  /** Steps that revert the fault. Each runs even if others fail, and is harmless if nothing was injected. */
  readonly heal: readonly Step[];
  /** Work that is itself the disturbance, such as a deploy. The fault lasts until it ends. @default none */
  readonly work?: () => Promise<unknown>;
}

/** A fault that the checker can inject. */
export interface Fault {
  readonly name: string;
  /** Minimum and maximum duration. The minimum is long enough to show the effect that the fault tests. */
  readonly holdSeconds: readonly [number, number];
  /** Chooses the target. `draw` is a random number in [0, 1). */
  readonly aim: (draw: number) => Promise<Injection>;
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** The faults that are currently active. They are also reverted when this process exits. */
const holding = new Set<Injection>();

/** Injects a fault. If that fails, reverts it and rethrows the error. */
export async function begin(injection: Injection): Promise<void> {
  if (holding.size === 0) watchTheEnd(true);
  holding.add(injection);
  try {
    for (const step of injection.inject) await repeatedly(step);
  } catch (error) {
    await end(injection);
    throw error;
  }
}

/** Reverts a fault. @throws Error that lists the failed steps, after all steps have been tried */
export async function end(injection: Injection): Promise<void> {
  const failures: string[] = [];
  for (const step of injection.heal) {
    await repeatedly(step).catch((error: unknown) => failures.push(String(error)));
  }
  holding.delete(injection);
  if (holding.size === 0) watchTheEnd(false);
  if (failures.length > 0) throw new Error(failures.join('\n'));
}

/**
 * Runs a step with retries. A busy Docker engine sometimes fails, e.g. to pause a container while a health
 * check is starting in it.
 */
export async function repeatedly(step: Step): Promise<void> {
  for (let attempt = 1; attempt < ATTEMPTS; attempt++) {
    try {
      await take(step);
      return;
    } catch {
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MILLISECONDS));
    }
  }
  await take(step);
}

async function take({ command: [program, ...args], doneAlready }: Step): Promise<void> {
  const { code, output } = await run(program, args);
  if (code === 0 || doneAlready?.test(output) === true) return;
  throw new Error(`${program} ${args.join(' ')} failed:\n${output}`);
}

function watchTheEnd(watched: boolean): void {
  const change = watched ? 'on' : 'off';
  process[change]('exit', healAtOnce);
  for (const signal of SIGNALS) process[change](signal, healAndEnd);
}

/**
 * Reverts all active faults synchronously, because an exiting process does not wait for asynchronous work.
 */
function healAtOnce(): void {
  for (const { heal } of holding) {
    for (const { command } of heal) {
      const [program, ...args] = command;
      spawnSync(program, args, { stdio: 'ignore' });
    }
  }
  holding.clear();
}

function healAndEnd(signal: NodeJS.Signals): void {
  healAtOnce();
  watchTheEnd(false);
  // Raise the signal again, so that the process ends as it would without a handler.
  process.kill(process.pid, signal);
}
