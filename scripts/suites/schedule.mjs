// @ts-check
// Decides which files run at the same time, and estimates how long all take.
import { AT_A_TIME, SUITES } from './files.mjs';

/** @import { TestFile } from './files.mjs' */

/**
 * Groups files into batches that follow each other. A batch is one file that runs alone, the files of a suite that
 * run together, or its other files.
 * @param {readonly TestFile[]} files
 * @returns {TestFile[][]}
 */
export function batchesOf(files) {
  return SUITES.flatMap((suite) => {
    const own = files.filter((file) => file.suite === suite);
    const single = own.filter(({ alone, together }) => alone && !together).map((file) => [file]);
    return [own.filter(({ alone }) => !alone), own.filter(({ together }) => together), ...single];
  }).filter((batch) => batch.length > 0);
}

/**
 * Runs the files of a batch, a few at a time. The first lane keeps their order. The others prefer a file whose
 * images are there, so that tests run while images are built.
 * @param {readonly TestFile[]} batch
 * @param {(file: TestFile) => Promise<void>} run
 * @param {(file: TestFile) => boolean} isReady
 */
export async function runBatch(batch, run, isReady) {
  const waiting = [...batch];
  /** @param {number} lane */
  const take = (lane) => waiting.splice(lane === 0 ? 0 : Math.max(waiting.findIndex(isReady), 0), 1)[0];
  await Promise.all(
    Array.from({ length: AT_A_TIME }, async (_, lane) => {
      for (let file = take(lane); file !== undefined; file = take(lane)) await run(file);
    }),
  );
}

/**
 * Estimates the seconds that the files take, without the set-up.
 * @param {readonly TestFile[]} files
 */
export function secondsFor(files) {
  const batches = batchesOf(files).map((batch) => batch.map(({ seconds }) => seconds));
  return sum(batches.map((times) => Math.max(...times, sum(times) / AT_A_TIME)));
}

/**
 * Rounds a duration for people, e.g. `40 s`, `17 min` or `3.2 h`.
 * @param {number} seconds
 */
export function roughly(seconds) {
  if (seconds < 100) return `${seconds.toFixed(0)} s`;
  return seconds < 6000 ? `${(seconds / 60).toFixed(0)} min` : `${(seconds / 3600).toFixed(1)} h`;
}

/** @param {readonly number[]} values */
const sum = (values) => values.reduce((so, value) => so + value, 0);
