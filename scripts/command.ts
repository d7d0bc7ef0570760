import { setTimeout } from 'node:timers/promises';
import { type RunOptions, runProgram, type RunResult } from './setup/runner.mts';
import { stretched } from './time-limit';

/** The exit code and output of a finished process. */
export type CommandResult = Pick<RunResult, 'code' | 'stdout' | 'output'>;

/** Runs a command to completion. A non-zero exit code does not throw. */
export async function run(
  command: string,
  args: readonly string[],
  options?: RunOptions,
): Promise<CommandResult> {
  const { code, stdout, output } = await runProgram(command, args, { input: '', ...options });
  return { code, stdout, output };
}

/** Runs a command that must succeed and returns its standard output. */
export async function must(command: string, ...args: readonly string[]): Promise<string> {
  const result = await run(command, args);
  if (result.code !== 0) throw new Error(`${command} ${args.join(' ')} failed:\n${result.output}`);
  return result.stdout.trim();
}

/** The longest polling interval of `eventually`, in milliseconds. */
const RAREST_MILLISECONDS = 1000;

/**
 * Calls `probe` until it returns a value, for at most `seconds`, or longer on a busy machine. A probe that
 * throws is retried. The interval grows with the elapsed time to save CPU, which delays the result by 10%, or
 * 1 s at most.
 * @param measured for a wait that is timed: keeps the interval, and ends the wait when its signal aborts
 */
export async function eventually<T>(
  what: string,
  seconds: number,
  probe: () => Promise<T | undefined>,
  everyMilliseconds = 100,
  measured?: { readonly signal: AbortSignal },
): Promise<T> {
  const started = Date.now();
  let limit = seconds;
  let last = 'no answer';
  for (;;) {
    try {
      const answer = await probe();
      if (answer !== undefined) return answer;
    } catch (error) {
      last = String(error);
    }
    measured?.signal.throwIfAborted();
    limit = Math.max(limit, stretched(seconds));
    if (Date.now() > started + limit * 1000) throw new Error(`${what}: not within ${limit} s (${last})`);
    const pause = Math.max(everyMilliseconds, Math.min((Date.now() - started) / 10, RAREST_MILLISECONDS));
    await setTimeout(measured === undefined ? pause : everyMilliseconds);
  }
}
