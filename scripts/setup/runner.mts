// The process runner of the set-up, the tests, the simulator and the benchmarks. Node.js runs this file before
// anything is installed.
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';

/** Time for a graceful shutdown of a program that is stopped. */
const GRACE_SECONDS = 20;
const groups = new Set<ChildProcess>();

export interface RunOptions {
  readonly cwd?: string;
  /** @default the environment of this process */
  readonly env?: NodeJS.ProcessEnv;
  /** The user and group to run as. @default those of this process */
  readonly uid?: number;
  readonly gid?: number;
  /** Standard input. @default none */
  readonly input?: string;
  /** Where both outputs go: a file descriptor, or those of this process. @default they are captured */
  readonly sink?: 'pipe' | 'inherit' | number;
  /** Called for each captured line as it arrives. */
  readonly onLine?: (line: string) => void;
  /**
   * Starts a process group, so that the program's children are stopped with it, and Ctrl-C reaches it only
   * through this process. @default false
   */
  readonly detached?: boolean;
  /** Stops the program. */
  readonly signal?: AbortSignal | undefined;
  /** Stops the program after this time. */
  readonly timeoutSeconds?: number;
  /** Stops the program if it has printed nothing after this time. */
  readonly firstOutputSeconds?: number;
}

export interface RunResult {
  /** Is 127 if the program could not be started, and 128 if a signal ended it. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Standard output and standard error, interleaved, without terminal colours. */
  readonly output: string;
  readonly timedOut: boolean;
}

/** Runs a program to completion. Never throws for its exit code. */
export async function runProgram(
  program: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<RunResult> {
  const { cwd, env, uid, gid, input, sink = 'pipe', onLine, detached = false, signal } = options;
  const child = spawn(program, args, {
    cwd,
    env,
    uid,
    gid,
    detached,
    stdio: [input === undefined ? 'ignore' : 'pipe', sink, sink],
  });
  if (detached) groups.add(child);
  // A program that exits early closes the pipe. Its exit code gives the reason.
  child.stdin?.on('error', () => undefined).end(input);
  const result = { stdout: '', stderr: '', output: '', timedOut: false };
  let kill: NodeJS.Timeout | undefined;
  const stop = (): void => {
    send(child, 'SIGTERM');
    kill ??= setTimeout(send, GRACE_SECONDS * 1000, child, 'SIGKILL');
  };
  const expire = (): void => {
    result.timedOut = true;
    stop();
  };
  const [whole, first] = [options.timeoutSeconds, options.firstOutputSeconds].map((seconds) =>
    seconds === undefined ? undefined : setTimeout(expire, seconds * 1000),
  );
  signal?.addEventListener('abort', stop);
  for (const name of ['stdout', 'stderr'] as const) {
    const stream = child[name]?.setEncoding('utf8').on('data', (text: string) => {
      result[name] += text;
      result.output += text;
      clearTimeout(first);
    });
    if (stream && onLine) createInterface({ input: stream, crlfDelay: Infinity }).on('line', onLine);
  }
  const code = await new Promise<number>((resolve) => {
    child.once('close', (status) => {
      resolve(status ?? 128);
    });
    child.once('error', ({ message }) => {
      result.output += message;
      resolve(127);
    });
  });
  for (const timer of [whole, first, kill]) clearTimeout(timer);
  signal?.removeEventListener('abort', stop);
  groups.delete(child);
  return { ...result, code, output: stripVTControlCharacters(result.output) };
}

/** Sends `signal` to each detached program that still runs. */
export function signalGroups(signal: NodeJS.Signals): void {
  for (const child of groups) send(child, signal);
}

export function hasGroups(): boolean {
  return groups.size > 0;
}

function send(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (child.pid !== undefined) process.kill(groups.has(child) ? -child.pid : child.pid, signal);
  } catch {
    // The program has already exited.
  }
}
