import { availableParallelism, loadavg } from 'node:os';

/** The load average per CPU core when only the tests are running. Timeouts are chosen for this load. */
const USUAL_LOAD = 5;
/** The largest factor for a timeout, so that a test that hangs still fails on a busy machine. */
const MOST_STRETCH = 4;

/**
 * Extends a timeout, in any unit, in proportion to how much busier than usual the machine is.
 * @param load the load average per CPU core; by default that of the last minute
 */
export function stretched(limit: number, load = (loadavg()[0] ?? 0) / availableParallelism()): number {
  return Math.ceil(limit * Math.min(Math.max(load / USUAL_LOAD, 1), MOST_STRETCH));
}
