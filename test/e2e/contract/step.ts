import { expect, it } from 'vitest';

/** `npm test` sets these for `--step` and for CI. */
const { BROKERS_TEST_STEP: WANTED, BROKERS_TEST_SMOKE: SMOKE } = process.env;
export const IS_SMOKE = SMOKE !== undefined;
export const IS_SOAK = /\/soak\/upgrades\/[^/]+$/.test(expect.getState().testPath ?? '');
/**
 * A timeout for a step that hangs. It is long because restarting ten RocketMQ servers takes many minutes
 * while another cluster is running.
 */
export const LIMIT_MILLISECONDS = 1_800_000;

/** Declares a step of a life cycle. It must also pass when it is the only step after the first deploy. */
export function step(title: string, body: () => Promise<unknown>): void {
  if (!IS_SMOKE && !IS_SOAK) smokeStep(title, body);
}

/** Declares a step that CI and the soak tests run too. */
export function smokeStep(title: string, body: () => Promise<unknown>): void {
  if (title.toLowerCase().includes(WANTED?.toLowerCase() ?? '')) it(title, body, LIMIT_MILLISECONDS);
}

/** Declares a step that runs only from `soak/upgrades`, or when `--step` names it. */
export function soakStep(title: string, body: () => Promise<unknown>): void {
  if (IS_SOAK || WANTED !== undefined) smokeStep(title, body);
}
