import { expect } from 'vitest';
import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';

/** Describes how a product grows. */
export interface Growth {
  /** The props of the larger cluster. */
  readonly props: object;
  /** Matches the additional containers and volumes of the larger cluster. */
  readonly added: RegExp;
  /** Both callbacks receive the output of the deploy. */
  readonly whenGrown: (told: string) => Promise<void>;
  readonly whenShrunk?: (told: string) => Promise<void>;
}

export function growthStep(life: LifeCycle, { props, added, whenGrown, whenShrunk }: Growth): void {
  step('grows and shrinks without restarting its servers, with nothing lost', async () => {
    const { site, cluster } = life;
    const more = async (): Promise<string[]> =>
      (await cluster.leftovers()).filter((name) => added.test(name));
    const before = await site.restartsOf(cluster.servers);
    await cluster.underTraffic('growing and shrinking', async (traffic) => {
      await whenGrown(await cluster.outputOf({ props }));
      expect(await more()).not.toEqual([]);
      await traffic.goesOn();
      const told = await cluster.outputOf({ props: {} });
      await whenShrunk?.(told);
    });
    expect(await more()).toEqual([]);
    expect(await site.restartsOf(cluster.servers)).toEqual(before);
  });
}
