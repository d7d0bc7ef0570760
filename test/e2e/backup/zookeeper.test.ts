import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must } from '../../../scripts/command';
import { installKazoo, Kazoo } from '../zookeeper/kazoo';
import { Saved } from './saved';
import { SmallFolder } from './small-folder';

const own = Saved.folder();
const place = { prefix: 'e2e-bzk', subnet: '172.29.182.0/24' };
let saved = new Saved({ ...place, product: 'zookeeper', name: 'old', hosts: 3 });
let target: SmallFolder;
let kazoo: Kazoo;
let password: string;

/** Writes a znode once more, and returns how often it has been written. */
const version = async (member = 1): Promise<string> => kazoo([member], 'rewrite', 1, 10);

beforeAll(async () => {
  target = await SmallFolder.create('e2e-small-folder');
  await saved.mustApply();
  ({ password } = await saved.access());
  kazoo = await installKazoo({
    directory: own,
    login: async () => ({
      servers: (await saved.access()).addresses.map((address) => `${address}:2181`).join(),
      user: 'app',
      password,
    }),
  });
  expect(await kazoo([1], 'rewrite', 50, 1000)).toBe('50');
});

afterAll(async () => {
  await saved.remove();
  await target.remove();
  rmSync(own, { recursive: true });
});

describe('the backups of ZooKeeper', () => {
  it('are added to a running ensemble, which keeps its data', async () => {
    expect(await saved.refusal('backup now')).toContain('has no Backup');
    await saved.toldOf({ target: target.path });
    expect(await version()).toBe('51');
    await saved.type('backup now');
  });

  it('fail clearly on a full target, which keeps the earlier ones', async () => {
    const before = await saved.backups();
    expect(await target.whileFull(() => saved.refusal('backup now'))).toContain('no space left on device');
    expect(await saved.backups()).toEqual(before);
    expect(await saved.refusal('status')).toMatch(/3 of 3 serve[^]*FAILING.*no space left/);
  });

  it('are verified', async () => {
    expect(await saved.type('backup verify')).toMatch(/lasting znodes: (\d+) restored, \1 recorded/);
  });

  it('bring all members back to one moment', async () => {
    await must('docker', 'cp', `${saved.group}-1:/var/lib/zookeeper/data`, join(own, 'data'));
    expect(await kazoo([2], 'rewrite', 10, 10)).toBe('61');
    await saved.type('restore GROUP --yes');
    expect([await version(1), await version(2), await version(3)]).toEqual(['52', '53', '54']);
  });

  it('end the session of a connected client, and delete its ephemeral znode', async () => {
    const client = kazoo([2], 'await-expiry', join(own, 'locked'));
    await eventually('the lock', 60, () => Promise.resolve(readFileSync(join(own, 'locked'))));
    await saved.type('backup now');
    expect(await saved.type('restore GROUP --yes')).toContain('which expire with their ephemeral znodes: 1');
    expect(await client).toBe('expired\nreleased');
  });

  it('take a data folder, and refuse a folder without a snapshot or without logs', async () => {
    const bare = join(own, 'snapshots');
    cpSync(join(own, 'data'), bare, { recursive: true, filter: (path) => !/log\.\w+$/.test(path) });
    expect(await saved.refusal('restore GROUP --yes --from', bare)).toMatch(
      /no transaction logs.*--without-logs/,
    );
    expect(
      await saved.refusal(
        'restore GROUP --yes --from',
        join(saved.directory, 'cdktf.out/stacks/local/requests'),
      ),
    ).toContain('no whole snapshot');
    await saved.type('restore GROUP --yes --from', join(own, 'data'));
    expect(await version()).toBe('52');
    await saved.type('backup now');
  });

  it('restore into a larger ensemble of another name, for clients with their former passwords', async () => {
    const former = saved.group;
    saved = await saved.successor({ target: target.path, hosts: 5, subnet: '172.29.183.0/24' });
    await saved.type('restore GROUP --yes --of', former);
    await saved.mustApply();
    expect(await version(5)).toBe('53');
    expect(await saved.type('status')).toContain('5 of 5 serve');
  });
});
