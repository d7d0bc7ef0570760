// @ts-check
// Splits all files into shards of about equal time, so that several machines run them side by side.
import { AT_A_TIME } from './files.mjs';
import { UsageError } from './git.mjs';

/** @import { TestFile } from './files.mjs' */

/**
 * Reads the value of `--shard`.
 * @param {string} text
 * @returns {{ number: number, count: number }}
 * @throws UsageError unless it is N/COUNT
 */
export function parseShard(text) {
  const [number = 0, count = 0] = /^(\d{1,2})\/(\d{1,2})$/.exec(text)?.slice(1).map(Number) ?? [];
  if (number >= 1 && number <= count) return { number, count };
  throw new UsageError(`--shard must be N/COUNT, with N from 1 to COUNT, got "${text}": write e.g. 1/4.`);
}

/**
 * Lists the files of one shard, in their order. Deals out the longest first, each to the shard that has least.
 * @param {readonly TestFile[]} files
 * @param {ReturnType<typeof parseShard>} shard
 */
export function filesOfShard(files, { number, count }) {
  /** @param {TestFile} file */
  const costOf = ({ seconds, alone }) => (alone ? seconds : seconds / AT_A_TIME);
  const costs = Array.from({ length: count }, () => 0);
  const own = new Set();
  for (const file of [...files].sort((one, other) => costOf(other) - costOf(one))) {
    const least = Math.min(...costs);
    const index = costs.indexOf(least);
    costs[index] = least + costOf(file);
    if (index === number - 1) own.add(file);
  }
  return files.filter((file) => own.has(file));
}
