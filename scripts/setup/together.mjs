// @ts-check
// Runs tasks in parallel, and stops all of them when one fails.
import { AsyncLocalStorage } from 'node:async_hooks';

/** @type {AsyncLocalStorage<AbortSignal>} */
const scope = new AsyncLocalStorage();

/** Signals to a task of `together` that a concurrent task has failed. Undefined outside `together`. */
export const failedBeside = () => scope.getStore();

/**
 * Runs all `works` in parallel. When one fails, the programs that the others run are stopped.
 * @template {readonly (() => unknown)[]} Works
 * @param {Works} works
 * @returns {Promise<{ -readonly [Index in keyof Works]: Awaited<ReturnType<Works[Index]>> }>} their results
 * @throws the first error, once all have finished
 */
export async function together(...works) {
  const failure = new AbortController();
  const around = scope.getStore();
  const signal = around === undefined ? failure.signal : AbortSignal.any([around, failure.signal]);
  const results = await Promise.allSettled(
    works.map((work) =>
      scope.run(signal, async () => {
        try {
          return await work();
        } catch (error) {
          failure.abort(error);
          throw error;
        }
      }),
    ),
  );
  if (failure.signal.aborted) throw failure.signal.reason;
  return /** @type {any} */ (results.map((result) => result.status === 'fulfilled' && result.value));
}

/**
 * Creates a queue that runs at most `count` tasks at a time.
 * @param {number} count
 * @returns {<T>(work: () => Promise<T>) => Promise<T>}
 */
export function atMost(count) {
  let free = count;
  /** @type {(() => void)[]} */
  const waiting = [];
  return async (work) => {
    if (free > 0) free -= 1;
    else await new Promise((resolve) => waiting.push(() => resolve(undefined)));
    try {
      return await work();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
}
