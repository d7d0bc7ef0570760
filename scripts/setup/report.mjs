// Progress output of setup: one line per step, or two if other output comes between its start and end. A
// failed step prints one sentence.
import { performance } from 'node:perf_hooks';

/** An error for the user, with one sentence that states what is wrong and what to install or do. */
export class SetupError extends Error {
  name = 'SetupError';
}

let stream = process.stdout;
/** The step whose progress line is not finished yet. */
let open;
/** Errors that have already been reported as the failure of a step. */
const known = new WeakSet();

/** Redirects progress output to `target`, for commands that print their result on standard output. */
export function progressTo(target) {
  stream = target;
}

/** Prints a line that is not part of a step. */
export function say(line) {
  closeLine();
  stream.write(`${line}\n`);
}

/**
 * Runs `work` with a progress line that shows the title, the expected duration (if given), the outcome and
 * the actual duration. `work` returns the string for the outcome.
 */
export async function step(title, work, expected) {
  const started = performance.now();
  closeLine();
  stream.write(`${title}${expected === undefined ? '' : ` (about ${expected})`} ... `);
  const own = {};
  open = own;
  const end = (outcome) => {
    const isOpen = open === own;
    closeLine(isOpen ? '' : '\n');
    stream.write(`${isOpen ? '' : `${title} ... `}${outcome} (${secondsSince(started)})\n`);
  };
  try {
    end((await work()) ?? 'done');
  } catch (error) {
    // Parallel steps are aborted with the same error. Only the first is shown as failed.
    end(known.has(error) ? 'stopped' : 'failed');
    known.add(error);
    throw error;
  }
}

function closeLine(end = '\n') {
  if (open !== undefined) stream.write(end);
  open = undefined;
}

/** Time since `started` (of `performance.now()`), e.g. `1.2 s`. */
export function secondsSince(started) {
  return `${((performance.now() - started) / 1000).toFixed(1)} s`;
}

/**
 * Runs a command's main function. For a `SetupError` or a file that cannot be written, prints only the
 * message. Prints any other error with its stack trace. All errors set exit code 1.
 */
export async function runMain(main) {
  try {
    process.exitCode = await main();
  } catch (error) {
    const isOfFile = error?.syscall !== undefined && error.path !== undefined;
    if (error instanceof SetupError) console.error(error.message);
    else console.error(isOfFile ? `${error.message}: this user must be able to write there` : error);
    process.exitCode = 1;
  }
}
