/** Runs programs so that an interruption stops them and leaves time to clean up what they created. */
import { setMaxListeners } from 'node:events';
import { constants } from 'node:os';
import { stripVTControlCharacters } from 'node:util';
import * as commands from '../scripts/command';
import type { RunOptions } from '../scripts/setup/runner.mts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const interruption = new AbortController();
// Each running program listens.
setMaxListeners(0, interruption.signal);

/** `env` is added to the environment of this process, and `timeoutSeconds` is 600 by default. */
export interface CommandOptions extends RunOptions {
  /** Marks a cleanup command: it runs even after an interruption, and none stops it. @default false */
  readonly cleansUp?: boolean;
}

/** An error that is printed as one sentence, without a stack trace. */
export class BenchError extends Error {
  public override readonly name: string = 'BenchError';
}

/** Thrown when the user or the system has sent this process a signal to stop. */
export class Interrupted extends BenchError {
  public override readonly name = 'Interrupted';
  public readonly exitCode: number;

  public constructor(signal: NodeJS.Signals) {
    super('interrupted');
    this.exitCode = 128 + constants.signals[signal];
  }
}

/**
 * Replaces the signal handlers of this process. After this call, a signal stops the running programs, and
 * every `run` throws `Interrupted`, except for cleanup commands.
 */
export function watchSignals(): void {
  for (const signal of SIGNALS) {
    process.removeAllListeners(signal);
    process.on(signal, () => {
      interruption.abort(new Interrupted(signal));
    });
  }
}

/** @throws Interrupted after a signal */
export function assertNotInterrupted(): void {
  interruption.signal.throwIfAborted();
}

/**
 * Runs a program to completion. A non-zero exit code does not throw; it is 127 if the program is not found.
 * @throws Interrupted after a signal
 */
export async function run(
  program: string,
  args: readonly string[],
  { cleansUp = false, env, onLine, ...options }: CommandOptions = {},
): Promise<commands.CommandResult> {
  const signal = cleansUp ? undefined : interruption.signal;
  signal?.throwIfAborted();
  const result = await commands.run(program, args, {
    timeoutSeconds: 600,
    ...options,
    env: { ...process.env, ...env },
    onLine: (line) => onLine?.(stripVTControlCharacters(line)),
    detached: true,
    signal,
  });
  signal?.throwIfAborted();
  return result;
}

/**
 * Runs a program that must succeed and returns its standard output.
 * @throws BenchError with the last lines of its output if it fails
 */
export async function must(
  program: string,
  args: readonly string[],
  options?: CommandOptions,
): Promise<string> {
  const { code, stdout, output } = await run(program, args, options);
  if (code === 0) return stdout.trim();
  const words = output.trim().split('\n').slice(-20).join('\n');
  throw new BenchError(`${program} ${args[0] ?? ''} failed with exit code ${code}:\n${words}`);
}

/** Calls `probe` at a fixed interval until it returns a value. @throws Interrupted after a signal */
export function eventually<T>(
  what: string,
  seconds: number,
  probe: () => Promise<T | undefined>,
  everyMilliseconds = 100,
): Promise<T> {
  return commands.eventually(what, seconds, probe, everyMilliseconds, interruption);
}
