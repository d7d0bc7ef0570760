import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { provideImages } from '../../test/e2e/support/test-images';
import { ask, Replication } from '../../test/e2e/valkey/replication';
import { valkeyClient } from '../../test/e2e/traffic/valkey';
import { Traffic } from '../../test/e2e/traffic/traffic';

// A busy machine must not cause a fail-over. The checker measures the default.
const valkey = new Replication({
  prefix: 'e2e-vk-restarts',
  subnet: '172.26.45.0/24',
});
const docker = (action: string, ...hosts: number[]) => must('docker', action, ...valkey.containers(hosts));
let primary = 0;
let fresh = 0;
let stale = 0;

/** Kills one replica, and keeps writing until its disk is several seconds behind. */
async function leaveOneBehind(): Promise<Traffic> {
  const traffic = await Traffic.start(valkeyClient(await valkey.login('app')));
  await docker('kill', stale);
  const since = Date.now();
  await eventually('2 s more of writes', 30, () => Promise.resolve(Date.now() > since + 2000 || undefined));
  await traffic.goesOn(2);
  return traffic;
}

beforeAll(async () => {
  await provideImages();
  await valkey.deployed();
});

beforeEach(async () => {
  const whole = await valkey.whole();
  ({ primary } = whole);
  [fresh = 0, stale = 0] = whole.replicas;
});

afterAll(() => valkey.remove());

describe('a ValkeyReplication', () => {
  it('takes clients off a frozen primary, which later starts as a replica at once', async () => {
    const traffic = await Traffic.start(valkeyClient(await valkey.login('app')));
    await docker('pause', primary);
    await traffic.goesOn(2);
    await traffic.stop();
    await docker('kill', primary);
    await docker('start', primary);
    const login = await valkey.login('app', primary);
    const first = await eventually('an answer', 60, () => ask(login, 'INFO', 'replication'));
    expect(first).toContain('role:slave');
  });

  it('waits for the newest disk after all hosts were killed', async () => {
    const traffic = await leaveOneBehind();
    await docker('kill', primary, fresh);
    await docker('start', stale, fresh);
    await eventually('a fail-over that finds no replica', 60, async () => {
      const logs = valkey
        .containers([stale, fresh], ['sentinel'])
        .map((name) => must('docker', 'logs', name));
      return (await Promise.all(logs)).join().includes('no-good-slave') || undefined;
    });
    await docker('start', primary);
    expect((await valkey.whole()).primary).toBe(primary);
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });

  it("takes the newest other disk when the primary's is lost as well", async () => {
    await (await leaveOneBehind()).stop();
    const key = 'orders:last';
    const app = await valkey.login('app');
    await ask(app, 'SET', key, 'kept');
    const replica = await valkey.login('app', fresh);
    await eventually('the last write', 30, async () => (await ask(replica, 'GET', key)) ?? undefined);
    await docker('kill', primary, fresh);
    await valkey.loseDisks(primary);
    await docker('start', stale, primary, fresh);
    await valkey.says(primary, 'its disk is empty, so the sentinels must promote a replica with data');
    expect((await valkey.whole()).primary).toBe(fresh);
    expect(await ask(await valkey.login('app', stale), 'GET', key)).toBe('kept');
  });
});
