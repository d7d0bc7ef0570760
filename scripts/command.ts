import { spawn } from 'node:child_process';
import { stretched } from './time-limit';

/** The exit code and output of a finished process. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  /** Standard output and standard error, interleaved, without terminal colours. */
  readonly output: string;
}

/** Runs a command to completion. A non-zero exit code does not throw. */
export function run(
  command: string,
  args: readonly string[],
  options: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv; readonly input?: string } = {},
): Promise<CommandResult> {
  const { input, ...others } = options;
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'], ...others });
    // A process that exits early closes the pipe. Its exit code gives the reason.
    child.stdin.on('error', () => undefined);
    child.stdin.end(input);
    let stdout = '';
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
      output += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => (output += text));
    child.on('error', reject);
    child.on('close', (code) => {
      // eslint-disable-next-line no-control-regex -- terminal colours begin with the escape character
      resolve({ code: code ?? 1, stdout, output: output.replace(/\u001b\[[0-9;]*[A-Za-z]/g, '') });
    });
  });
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
 */
export async function eventually<T>(
  what: string,
  seconds: number,
  probe: () => Promise<T | undefined>,
  everyMilliseconds = 100,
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
    limit = Math.max(limit, stretched(seconds));
    if (Date.now() > started + limit * 1000) throw new Error(`${what}: not within ${limit} s (${last})`);
    const pause = Math.max(everyMilliseconds, Math.min((Date.now() - started) / 10, RAREST_MILLISECONDS));
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}
