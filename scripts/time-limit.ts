import { availableParallelism, loadavg } from 'node:os';

/** Processes a core that want to run while the tests have the machine to themselves. Time limits are chosen for that load. */
const USUAL_LOAD = 5;
/** Bounds the stretch, so that what hangs fails on a busy machine as well. */
const MOST_STRETCH = 4;

/**
 * Stretches a time limit, in any unit, by how much busier than usual the machine is.
 * @param load processes a core that want to run; by default the average of the last minute
 */
export function stretched(limit: number, load = (loadavg()[0] ?? 0) / availableParallelism()): number {
  return Math.ceil(limit * Math.min(Math.max(load / USUAL_LOAD, 1), MOST_STRETCH));
}
