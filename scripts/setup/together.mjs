// @ts-check
// Work side by side, which ends as one.
import { AsyncLocalStorage } from 'node:async_hooks';

/** @type {AsyncLocalStorage<AbortSignal>} */
const scope = new AsyncLocalStorage();

/** Signals to a task of `together` that a concurrent task has failed. Undefined outside `together`. */
export const failedBeside = () => scope.getStore();

/**
 * Runs all `works` side by side. When one fails, the programs that the others run are ended.
 * @template {readonly (() => unknown)[]} Works
 * @param {Works} works
 * @returns {Promise<{ -readonly [Index in keyof Works]: Awaited<ReturnType<Works[Index]>> }>} what each resolved to
 * @throws the first error, once all have ended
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
 * Makes a queue of which `count` works run at a time.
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
