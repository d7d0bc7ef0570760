import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { provideSeries } from '../../test/e2e/support/test-images';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { valkeyClient } from '../../test/e2e/traffic/valkey';
import { ask, imagesWith, Replication } from '../../test/e2e/valkey/replication';

// A busy machine must not cause a fail-over, which may lose writes.
const valkey = new Replication({
  prefix: 'e2e-vk-series',
  subnet: '172.30.75.0/24',
});
const HOSTS = [1, 2, 3];
let older: string;
let newer: string;

const releases = (): Promise<string[]> =>
  Promise.all(
    HOSTS.map(
      async (host) => /^Valkey \d+\.\d+/.exec(await valkey.tell(host, 'server', 'describe'))?.[0] ?? '',
    ),
  );

/** Runs `change` under traffic, and returns the acknowledged writes that are gone afterwards. */
async function lostBy(change: () => Promise<unknown>): Promise<unknown> {
  const traffic = await Traffic.start(valkeyClient(await valkey.login('app')));
  await change();
  return (await traffic.stop()).lost;
}

beforeAll(async () => {
  older = await provideSeries('8.1', 'valkey');
  newer = await provideSeries('9.1', 'valkey');
});

afterAll(() => valkey.remove());

describe('Valkey 9.1', () => {
  it('follows 8.1 host by host, with no write lost', async () => {
    await valkey.deployed({ series: '8.1', images: imagesWith(older) });
    expect(await releases()).toEqual(HOSTS.map(() => 'Valkey 8.1'));
    expect(await lostBy(() => valkey.deployed({ series: '9.1', images: imagesWith(newer) }))).toEqual([]);
    expect(await releases()).toEqual(HOSTS.map(() => 'Valkey 9.1'));
  });

  it('is ready again after a fail-over, which leaves a flag on the other sentinels', async () => {
    const { primary, replicas } = await valkey.whole();
    await must('docker', 'kill', ...valkey.containers([primary], ['server']));
    await eventually('a replica is promoted', 60, async () => (await valkey.primaries())[0]);
    await must('docker', 'start', ...valkey.containers([primary], ['server']));
    expect(replicas).toContain((await valkey.whole()).primary);
  });

  it('hands over for a changed setting, with no write lost', async () => {
    expect(await lostBy(() => valkey.deployed({ settings: { maxclients: 500 } }))).toEqual([]);
    expect(await ask(await valkey.login('administrator'), 'CONFIG', 'GET', 'maxclients')).toEqual([
      'maxclients',
      '500',
    ]);
  });

  it('is healthy after a first deploy, in which the sentinels see no primary at first', async () => {
    expect((await valkey.applyDestroy()).code).toBe(0);
    await valkey.deployed({ downAfterMilliseconds: 1500 });
    expect(await ask(await valkey.login('app'), 'SET', 'orders:1', 'paid')).toBe('OK');
    expect(await releases()).toEqual(HOSTS.map(() => 'Valkey 9.1'));
  });
});
