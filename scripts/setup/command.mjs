// Runs other programs so that none outlives this one: signals are forwarded. With util-linux's setpriv, the
// kernel also terminates a child whose parent was killed.
import { spawn, spawnSync } from 'node:child_process';
import { accessSync, closeSync, constants, openSync, readFileSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { LOGS, ROOT, made } from './paths.mjs';
import { SetupError } from './report.mjs';
import { hasGroups, runProgram, signalGroups } from './runner.mts';
import { failedBeside } from './together.mjs';

const SIGNALS = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 };
let interruptedBy;
let hasDeathSignal;

/**
 * Unsets Docker variables that would break setup: its images are for the engine's own architecture, and only
 * pulled images have signatures.
 */
function clientSettings(verb) {
  const trust = ['pull', 'push'].includes(verb) ? {} : { DOCKER_CONTENT_TRUST: undefined };
  return { DOCKER_DEFAULT_PLATFORM: undefined, ...trust };
}

/** Full path of a program on PATH, undefined when there is none. */
export function which(program, path = process.env.PATH ?? '') {
  return path
    .split(delimiter)
    .filter((directory) => directory !== '')
    .map((directory) => join(directory, program))
    .find(isExecutable);
}

/**
 * Runs a program to completion. A non-zero exit code does not throw. The code is 127 if the program is not
 * found, and `timedOut` is set after a timeout. Options:
 * - `env`: added to the environment of this process
 * - `cwd`: the working directory
 * - `output`: `capture`, `inherit`, or the name of a log
 * - `onLine`: called with each captured line
 * - `timeoutSeconds`: the timeout for the whole run
 * - `firstOutputSeconds`: the timeout for the first captured output
 * - `input`: a string for standard input, which is otherwise empty
 * - `anyway`: keep running if another task of `together` fails, because stopping would leave work half done
 */
export async function run(program, args, options = {}) {
  const { output = 'capture' } = options;
  const failure = options.anyway ? undefined : failedBeside();
  failure?.throwIfAborted();
  const log = output === 'capture' || output === 'inherit' ? undefined : openSync(logFile(output), 'a');
  const { code, stdout, stderr, timedOut } = await runProgram(...boundToParent(program, args), {
    ...options,
    cwd: options.cwd ?? ROOT,
    env: { ...process.env, ...(program === 'docker' ? clientSettings(args[0]) : {}), ...options.env },
    sink: output === 'capture' ? 'pipe' : (log ?? 'inherit'),
    detached: true,
    signal: failure,
  });
  if (log !== undefined) closeSync(log);
  // The caller must not go on while other programs are still stopping.
  if (interruptedBy !== undefined) await new Promise(endWhenAlone);
  failure?.throwIfAborted();
  return { code, stdout, stderr, timedOut };
}

/**
 * Runs a program that must succeed. On failure, throws `sentence` with the reason and the path of the log.
 */
export async function must(program, args, sentence, options = {}) {
  const result = await run(program, args, options);
  if (result.code === 0) return result.stdout.trim();
  const reason = result.timedOut
    ? `timed out after ${options.timeoutSeconds} s`
    : lastLine(result, options.output);
  const seeLog = options.output === undefined ? '' : ` [log: ${logFile(options.output)}]`;
  throw new SetupError(`${sentence} (${reason})${seeLog}`);
}

/** Runs an interactive program. Ctrl-C reaches both it and this process. Resolves to its exit code. */
export function converse(program, args, env, cwd = ROOT) {
  for (const signal of Object.keys(SIGNALS)) process.removeAllListeners(signal);
  process.on('SIGINT', () => undefined);
  return new Promise((resolve) => {
    const child = spawn(program, args, { cwd, env: { ...process.env, ...env }, stdio: 'inherit' });
    process.on('SIGTERM', () => child.kill('SIGTERM'));
    child.once('error', () => resolve(127));
    child.once('close', (code) => resolve(code ?? 1));
  });
}

/** Returns the log file of a program that is run with `output: name`. */
export function logFile(name) {
  return join(made(LOGS), `${name}.log`);
}

function lastLine(result, log) {
  const text = log === undefined ? result.stderr || result.stdout : readFileSync(logFile(log), 'utf8');
  return text.trim().split('\n').at(-1) || `exit code ${result.code}`;
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

// A killed setup must not leave a child such as `npm ci` running, which would interfere with the next setup.
function boundToParent(program, args) {
  const setpriv = which('setpriv');
  if (setpriv === undefined) return [program, args];
  const options = ['--pdeathsig', 'TERM', '--'];
  // BusyBox's setpriv does not have this option.
  hasDeathSignal ??= spawnSync(setpriv, [...options, process.execPath, '--version']).status === 0;
  return hasDeathSignal ? [setpriv, [...options, program, ...args]] : [program, args];
}

function endWhenAlone() {
  if (!hasGroups()) process.exit(SIGNALS[interruptedBy]);
}

// The first signal stops the running programs gracefully. The second kills them.
for (const signal of Object.keys(SIGNALS)) {
  process.on(signal, () => {
    const again = interruptedBy !== undefined;
    interruptedBy = signal;
    signalGroups(again ? 'SIGKILL' : signal === 'SIGINT' ? 'SIGINT' : 'SIGTERM');
    endWhenAlone();
  });
}
