import { expect } from 'vitest';
import { Deployment } from './deployment';

/** Destroys a deployment at the end of a test file, and expects that nothing is left. */
export async function takeAway(
  deployment: Pick<Deployment, 'applyDestroy' | 'leftovers' | 'remove'>,
): Promise<void> {
  const destroyed = await deployment.applyDestroy();
  const leftovers = await deployment.leftovers();
  await deployment.remove();
  expect(destroyed.code, destroyed.output).toBe(0);
  expect(leftovers).toEqual([]);
}
