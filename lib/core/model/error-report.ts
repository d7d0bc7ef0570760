/** Finds the line of the user's program that an error is about, and prints an uncaught error. */
import { resolve, sep } from 'node:path';
import { isMainThread } from 'node:worker_threads';

/** A construct, as far as errors need it. */
export interface ConstructLike {
  readonly node: {
    readonly path: string;
    readonly root?: unknown;
    readonly scope?: ConstructLike | undefined;
  };
}

/** A call stack. V8 formats it only when `stack` is read. */
export interface Trace {
  readonly stack?: unknown;
}

const LIBRARY_PREFIX = `${resolve(__dirname, '../..')}${sep}`;
const PROGRAM_FRAME = /^\s+at .*:\d+:\d+\)?$/;
const TOOL_FRAME = /[( ]node:|[\\/]node_modules[\\/](?:cdkt[fn]|constructs|tsx)[\\/]/;
const SYNTH_FRAME = /\.(?:synth|fullSynth|synthHcl) \(.*[\\/]node_modules[\\/]cdkt[fn][\\/]/;
/** The caller of these functions has no part in a mistake, which is in a YAML file. */
const YAML_FRAME = /^\s+at .*\b(?:readEnvironments|addEnvironment)\]? \([^]*/m;
/** Node's default for `Error.stackTraceLimit`. */
const MAX_FRAMES = 10;
/** A subject is a path, and up to three parts that each follow `: `. */
const MAX_SUBJECT_PARTS = 4;

/** For each construct, the calls that created it and its parts, by their subjects in errors. */
const creations = new WeakMap<ConstructLike, Map<string, Trace>>();
/** The newest construct with each path. */
const constructs = new Map<string, WeakRef<ConstructLike>>();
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

/**
 * Records the current call, for problems that only a synth finds. The first call for a subject counts.
 * @param subject a construct, or a part of one, such as `shop/mq: queue "jobs"`
 */
export function recordCreation(subject: ConstructLike | string): void {
  if (typeof subject === 'string') {
    const owner = findOwner(subject);
    const traces = owner && creations.get(owner);
    if (traces?.has(subject) === false) traces.set(subject, captureTrace());
  } else if (!creations.has(subject)) {
    const { path } = subject.node;
    creations.set(subject, new Map([[path, captureTrace()]]));
    constructs.set(path, new WeakRef(subject));
  }
}

/**
 * Lists the frames of the user's program for an error. During a synth, they lead to the call that created
 * the subject of `message`, or else the nearest scope of `construct`, and not to `app.synth()`.
 */
export function listProgramFrames(
  trace: Trace,
  message: string,
  construct?: ConstructLike,
): readonly string[] {
  const creation = isInSynth(trace) ? findCreation(message, findSubject(message, construct)) : undefined;
  return String((creation ?? trace).stack)
    .replace(YAML_FRAME, '')
    .split('\n')
    .filter((line) => PROGRAM_FRAME.test(line) && !TOOL_FRAME.test(line) && !line.includes(LIBRARY_PREFIX))
    .slice(0, MAX_FRAMES);
}

function isInSynth({ stack }: Trace): boolean {
  return SYNTH_FRAME.test(String(stack));
}

/** Finds the construct with whose path a subject or message begins. */
function findOwner(text: string): ConstructLike | undefined {
  return constructs.get(text.split(': ', 1)[0] ?? '')?.deref();
}

/** Prefers the construct that `message` names, unless that belongs to another app than `construct`. */
function findSubject(message: string, construct: ConstructLike | undefined): ConstructLike | undefined {
  const named = findOwner(message);
  if (named === undefined || construct === undefined) return named ?? construct;
  return named.node.root === construct.node.root ? named : construct;
}

function findCreation(message: string, construct: ConstructLike | undefined): Trace | undefined {
  if (construct === undefined) return undefined;
  const traces = creations.get(construct);
  const parts = message.split(': ', MAX_SUBJECT_PARTS);
  const subjects = parts.map((_, index) => parts.slice(0, parts.length - index).join(': '));
  const found = [...subjects, construct.node.path]
    .map((subject) => traces?.get(subject))
    .find((trace) => trace !== undefined && !isInSynth(trace));
  return found ?? findCreation(message, construct.node.scope);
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
