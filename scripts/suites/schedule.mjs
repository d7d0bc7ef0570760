// @ts-check
// Decides which files run at the same time, and estimates how long all take.

/** @import { TestFile } from './files.mjs' */

/**
 * The loads that each parallel lane may run, in order of preference. As a result, at most two clusters exist
 * at a time, and at most one of them is heavy.
 * @type {readonly (readonly TestFile['load'][])[]}
 */
const LANES = [
  ['heavy', 'cluster', 'light'],
  ['cluster', 'light'],
];

/**
 * Removes the next file of a lane from `waiting`.
 * @param {readonly TestFile['load'][]} lane
 * @param {TestFile[]} waiting
 */
function take(lane, waiting) {
  const index = lane
    .map((load) => waiting.findIndex((file) => file.load === load))
    .find((found) => found >= 0);
  return index === undefined ? undefined : waiting.splice(index, 1)[0];
}

/**
 * Runs the files in parallel lanes, and then one by one those that need the machine to themselves.
 * @param {readonly TestFile[]} files
 * @param {(file: TestFile) => Promise<void>} run
 * @param {() => Promise<void>} clean is called before each file that runs alone
 */
export async function runAll(files, run, clean) {
  const waiting = [...files];
  await Promise.all(
    LANES.map(async (lane) => {
      for (let file = take(lane, waiting); file !== undefined; file = take(lane, waiting)) await run(file);
    }),
  );
  for (const file of waiting) {
    await clean();
    await run(file);
  }
}

/**
 * Estimates the seconds that the files take, excluding setup.
 * @param {readonly TestFile[]} files
 */
export function secondsFor(files) {
  const waiting = [...files];
  const lanes = LANES.map((loads) => ({ loads, end: 0 }));
  let end = 0;
  for (let lane = lanes.shift(); lane !== undefined; lane = lanes.sort((a, b) => a.end - b.end).shift()) {
    const file = take(lane.loads, waiting);
    if (file === undefined) end = Math.max(end, lane.end);
    else lanes.push({ ...lane, end: lane.end + file.seconds });
  }
  return waiting.reduce((sum, { seconds }) => sum + seconds, end);
}

/**
 * Formats a rounded duration, e.g. `40 s`, `17 min` or `3.2 h`.
 * @param {number} seconds
 */
export function roughly(seconds) {
  if (seconds < 100) return `${seconds.toFixed(0)} s`;
  return seconds < 10_000 ? `${(seconds / 60).toFixed(0)} min` : `${(seconds / 3600).toFixed(1)} h`;
}
