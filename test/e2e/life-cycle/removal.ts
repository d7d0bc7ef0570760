import { expect } from 'vitest';
import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';

/** The end of the message about an object that was removed from the code but is kept. */
export const STAYS =
  "was removed from the code, but is kept: to delete it, deploy it with removalPolicy: 'delete'";

/**
 * @param kinds the kinds of object that the row declares as `kept` and `doomed`, e.g. `topic`
 * @param list asks the servers for the names of these objects
 */
export function removalStep(life: LifeCycle, kinds: readonly string[], list: () => Promise<string>): void {
  step('deletes what is removed from the code only if its removalPolicy says so', async () => {
    const { cluster } = life;
    expect(await list()).toContain('doomed');
    const told = await cluster.outputOf({ hasExtras: false });
    for (const kind of kinds) {
      expect(told).toContain(`deleted ${kind} doomed`);
      expect(told).toMatch(new RegExp(`${kind} kept .*${STAYS}`));
    }
    const names = await list();
    expect([names.includes('kept'), names.includes('doomed')]).toEqual([true, false]);
  });
}
