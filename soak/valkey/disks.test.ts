import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { HeldDisks } from '../recovery/held-disks';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { valkeyClient } from '../../test/e2e/traffic/valkey';
import { ask, Replication } from '../../test/e2e/valkey/replication';

const PREFIX = 'e2e-vk-disks';
// A busy machine must not cause a fail-over.
const valkey = new Replication({
  prefix: PREFIX,
  subnet: '172.31.31.0/24',
  diskMiB: 32,
});
const HOSTS = [1, 2, 3];
const LAST_FILE = '$(ls -v appendonlydir/*.incr.aof | tail -n 1)';
/** Overwrites the first byte of the command that has set the key `orders:last`. */
const DAMAGE = `at=$(grep -ab -B4 orders:last ${LAST_FILE} | tail -n 5 | head -n 1 | cut -d - -f 1)
  printf x | dd of=${LAST_FILE} bs=1 seek=$at conv=notrunc status=none`;
/** Appends an incomplete write and zeros. Keeps the file's time, since a later one would mark it as edited. */
const TEAR = `touch -r ${LAST_FILE} /tmp/time
  { printf '*3\\r\\n$3\\r\\nSE'; head -c 4096 /dev/zero; } >>${LAST_FILE}
  touch -r /tmp/time ${LAST_FILE}`;
const docker = (action: string, ...hosts: number[]) => must('docker', action, ...valkey.containers(hosts));
let disks: HeldDisks;
let primary = 0;
let fresh = 0;
let stale = 0;
let value = '';

const onDisks = (hosts: readonly number[], script: string): Promise<string> =>
  disks.run(valkey.containers(hosts, ['server']), script);

/** Sets `key` on the primary, and waits until `replicas` replicas have written it to disk. */
async function write(key: string, replicas = 2): Promise<void> {
  await ask(await valkey.login('app', primary), 'SET', key, value);
  await eventually('copies', 30, async () => {
    const copies = await Promise.all(
      HOSTS.map((host) => onDisks([host], `grep -ahA2 ${key} appendonlydir/* | grep -a ${value} || true`)),
    );
    return copies.filter(Boolean).length > replicas || undefined;
  });
}

/** Waits until all are healthy, and counts the servers that have this test's value under `key`. */
async function copiesOf(key = 'orders:last'): Promise<number> {
  await valkey.whole();
  const values = await Promise.all(
    HOSTS.map(async (host) => ask(await valkey.login('app', host), 'GET', key)),
  );
  return values.filter((each) => each === value).length;
}

beforeAll(async () => {
  await valkey.deployed();
  disks = await HeldDisks.of(`${PREFIX}-holder`, valkey.containers(HOSTS));
});

beforeEach(async () => {
  const whole = await valkey.whole();
  ({ primary } = whole);
  [fresh = 0, stale = 0] = whole.replicas;
  value = String(Date.now());
  await onDisks(HOSTS, 'rm -rf set-aside');
  await write('orders:first');
  await write('orders:last');
});

afterAll(() => valkey.remove());

describe('a ValkeyReplication whose hosts were all down', () => {
  it('keeps every write after a loss of power has left zeros in all files', async () => {
    await docker('kill', ...HOSTS);
    await onDisks(HOSTS, TEAR);
    await docker('start', ...HOSTS);
    expect(await copiesOf()).toBe(3);
    expect(await valkey.primaries()).toEqual([primary]);
  });

  it('heals a damaged replica from its primary, and reports what it has set aside', async () => {
    await docker('kill', ...HOSTS);
    await onDisks([stale], DAMAGE);
    await docker('start', ...HOSTS);
    expect(await copiesOf()).toBe(3);
    expect(await valkey.tell(stale, 'server', 'describe')).toMatch(/NOT LOADED: \S+\/appendonlydir-/);
  });

  it('cuts a damaged file only after naming the loss, if all are damaged', async () => {
    await docker('kill', ...HOSTS);
    await onDisks(HOSTS, DAMAGE);
    await docker('start', ...HOSTS);
    await valkey.says(primary, 'Continuing loses the writes after the damage');
    expect(await valkey.tell(primary, 'server', 'accept-loss')).toContain(
      'run valkey-node accept-loss --confirm',
    );
    expect(await valkey.succeeds('recover', `${PREFIX}-valkey`, '--yes')).toContain('loses the writes after');
    expect([await copiesOf('orders:first'), await copiesOf()]).toEqual([3, 0]);
  });

  it('loads a dump.rdb from empty disks, and reports one next to existing data', async () => {
    await ask(await valkey.login('administrator', primary), 'SAVE');
    await docker('kill', ...HOSTS);
    await onDisks([primary], 'cp dump.rdb /tmp');
    await onDisks(HOSTS, 'rm -rf ./*; cp /tmp/dump.rdb .');
    await docker('start', ...HOSTS);
    expect(await copiesOf()).toBe(3);
    expect(await valkey.tell(primary, 'server', 'describe')).not.toContain('NOT LOADED');

    await docker('kill', ...HOSTS);
    await onDisks([primary], 'cp /tmp/dump.rdb .');
    await docker('start', ...HOSTS);
    expect(await copiesOf()).toBe(3);
    expect(await valkey.tell(primary, 'server', 'describe')).toMatch(/NOT LOADED: \S+\/dump\.rdb-/);
  });

  it('takes no marker for data, and promotes the replica that it can ask only on request', async () => {
    await docker('kill', ...HOSTS);
    await onDisks([primary], 'rm -r appendonlydir; test -e joined');
    await docker('start', primary, fresh);
    await valkey.says(fresh, 'whose disks may be newer', 90);
    expect(await valkey.primaries()).toEqual([]);
    await valkey.tell(fresh, 'server', 'accept-loss', '--confirm');
    await eventually('a promotion', 60, async () => (await valkey.primaries()).includes(fresh) || undefined);
    await docker('start', stale);
    expect(await copiesOf()).toBe(3);
  });

  it('prefers the fullest disk to a repaired primary and to a copied replica', async () => {
    await docker('kill', stale);
    await pause(3000);
    await write('orders:newest', 1);
    await docker('kill', primary, fresh);
    await pause(2000);
    await onDisks([primary], `${DAMAGE}; echo y | valkey-check-aof --fix appendonlydir/*.manifest`);
    await onDisks([stale], 'touch appendonlydir/*');
    await docker('start', ...HOSTS);
    await valkey.says(primary, 'was changed after its last write');
    expect(await copiesOf('orders:newest')).toBe(3);
  });
});

describe('a ValkeyReplication whose disks fill together', () => {
  it('says so, loses no confirmed write, and goes on when they have room', async () => {
    const servers = valkey.containers(HOSTS, ['server']);
    const traffic = await Traffic.start(valkeyClient(await valkey.login('app'), 'replica'));
    await traffic.goesOn();
    await disks.fill(valkey.containers(HOSTS), 12);
    await eventually('a server that has ended', 120, async () => {
      const logs = await Promise.all(servers.map((name) => must('docker', 'logs', name)));
      return logs.join().includes('its disk is full') || undefined;
    });
    for (const host of HOSTS) await valkey.says(host, 'its disk is full');
    await disks.run(valkey.containers(HOSTS), 'rm filler');
    await valkey.whole();
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });
});
