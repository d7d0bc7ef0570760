import { expect } from 'vitest';
import type { LifeCycle } from './contract';
import { step } from './step';

export function rotationStep(life: LifeCycle): void {
  step("rotates the administrator's password by command, and restarts only as announced", async () => {
    const { site, cluster } = life;
    const [old, began] = [await cluster.loginOf(), Date.now()];
    const output = await cluster.succeeds('rotate', 'administrator-password', '--yes');
    const fresh = await cluster.loginOf();
    expect(await cluster.row.errorOf(old)).toMatch(cluster.row.wrongPassword);
    expect(await cluster.row.errorOf(fresh)).toBeUndefined();
    expect([old, fresh].filter(({ password }) => output.includes(password))).toEqual([]);
    const hasRestarted = (await site.restartsOf(cluster.servers)).some(({ startedAt }) => startedAt > began);
    expect(output).toContain(`${cluster.group}: ${hasRestarted ? 'restarts one host' : 'no restart'}`);
    await cluster.expectEmptyPlan();
  });
}

export function containerReplacementStep(life: LifeCycle): void {
  step('replaces the containers of one host by command, with nothing lost', async () => {
    const { site, cluster } = life;
    const began = Date.now();
    const output = await cluster.underTraffic('a replacement', () =>
      cluster.succeeds('replace', `${cluster.group}-2`, '--yes'),
    );
    expect(output).toContain('replaced (by command)');
    const restarts = await site.restartsOf(cluster.servers);
    expect(restarts.map(({ startedAt }) => startedAt > began)).toEqual([false, true, false]);
    await cluster.expectEmptyPlan();
  });
}
