/** Finds the line of the user's program that an error is about, and prints the error if nothing catches it. */
import { resolve, sep } from 'node:path';
import { isMainThread } from 'node:worker_threads';

/** A construct, as far as errors need it. */
export interface ConstructLike {
  readonly node: { readonly path: string; readonly scope?: ConstructLike | undefined };
}

/** A call stack. V8 formats it only when `stack` is read. */
export interface Trace {
  readonly stack?: unknown;
}

const LIBRARY_PREFIX = `${resolve(__dirname, '../..')}${sep}`;
const PROGRAM_FRAME = /^\s+at .*:\d+:\d+\)?$/;
const TOOL_FRAME = /[( ]node:|[\\/]node_modules[\\/](?:cdkt[fn]|constructs|tsx)[\\/]/;
const SYNTH_FRAME = /\.(?:synth|fullSynth|synthHcl) \(.*[\\/]node_modules[\\/]cdkt[fn][\\/]/;
/** Node's default for `Error.stackTraceLimit`. */
const MAX_FRAMES = 10;

const creations = new WeakMap<ConstructLike, Trace>();
const printable = new WeakSet<Error>();
let isMonitoring = false;

/** Captures the whole call stack: the first ten frames of an error rarely leave the library. */
export function captureTrace(): Trace {
  const trace = {};
  const limit = Error.stackTraceLimit;
  // Unlike an assignment, this does not throw with `--frozen-intrinsics`.
  Reflect.set(Error, 'stackTraceLimit', Infinity);
  Error.captureStackTrace(trace);
  Reflect.set(Error, 'stackTraceLimit', limit);
  return trace;
}

/** Records where the program creates `construct`, for problems that only a synth finds. The first call counts. */
export function recordCreation(construct: ConstructLike): void {
  if (!creations.has(construct)) creations.set(construct, captureTrace());
}

/**
 * Lists the frames of the user's program for an error about `construct`. During a synth, they lead to the
 * call that created it or its nearest scope, since the line with `app.synth()` helps nobody.
 */
export function listProgramFrames(trace: Trace, construct?: ConstructLike): readonly string[] {
  const creation = SYNTH_FRAME.test(String(trace.stack)) ? findCreation(construct) : undefined;
  return String((creation ?? trace).stack)
    .split('\n')
    .filter((line) => PROGRAM_FRAME.test(line) && !TOOL_FRAME.test(line) && !line.includes(LIBRARY_PREFIX))
    .slice(0, MAX_FRAMES);
}

function findCreation(construct: ConstructLike | undefined): Trace | undefined {
  return construct && (creations.get(construct) ?? findCreation(construct.node.scope));
}

/**
 * Prints only the `stack` of `error` if it ends the process. Node would put the library's file and source
 * line first. A program or test runner that handles uncaught exceptions gets the error as usual.
 */
export function printPlainlyIfUncaught(error: Error): void {
  printable.add(error);
  // A worker's errors go to its parent.
  if (isMonitoring || !isMainThread) return;
  isMonitoring = true;
  process.on('uncaughtExceptionMonitor', (uncaught) => {
    const isHandled =
      process.listenerCount('uncaughtException') > 0 || process.hasUncaughtExceptionCaptureCallback();
    if (isHandled || !printable.has(uncaught)) return;
    // Node calls it after all monitors, so those of the program still run.
    process.once('uncaughtException', () => {
      console.error(uncaught.stack);
      process.exit(1);
    });
  });
}
