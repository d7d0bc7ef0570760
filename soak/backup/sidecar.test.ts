// Tests one repository with real restic: from the previous release through a sudden drop in the amount of
// data, a lost cluster and corruption.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { Sidecar } from '../../test/e2e/backup/sidecar';

const [UPGRADED, EMPTY] = ['a'.repeat(32), 'b'.repeat(32)];
const ID_FILE = '/var/lib/files/cluster-id';
/** The pack file with the data of the last backup, unless the repository has been pruned since. */
const NEWEST_PACK = '$(ls -t $(find /mounted/cache/data -type f -size +20k) | head -n 1)';
const DAMAGE = `printf damage | dd of=${NEWEST_PACK} bs=1 seek=1000 conv=notrunc`;

let sidecar: Sidecar;

async function take(keys: number, ...words: readonly string[]): Promise<string> {
  await sidecar.fill(keys);
  return sidecar.ask('take', ...(words.length === 0 ? ['command'] : words));
}

async function keysOf(cluster: string): Promise<readonly unknown[]> {
  const backups = (await sidecar.backups()).filter((each) => each.cluster === cluster);
  return backups.map(({ counts }) => counts?.['lasting keys']);
}

async function alerts(): Promise<boolean> {
  const metrics = await sidecar.ask('metrics');
  const [newest, , failure] = metrics.split('\n').map((line) => Number(line.split(' ')[1]));
  return Number(failure) > Number(newest);
}

async function repair(): Promise<void> {
  for (const line of ['salvage', 'take repair', 'drop-unreadable']) await sidecar.ask(...line.split(' '));
}

beforeAll(async () => {
  sidecar = await Sidecar.start('e2e-backup-sidecar', 'a9ac1bb9');
});

afterAll(() => sidecar.remove());

describe('the backup sidecar', () => {
  it('lists the backups of the previous release, and learns the id without a restart of its server', async () => {
    for (const keys of [499, 500]) await take(keys);
    await sidecar.upgrade();
    await sidecar.put(ID_FILE, `${UPGRADED} upgraded\nmore\n`);
    expect(await sidecar.ask('yield')).toBe('{"cluster": ""}');
    expect(await sidecar.exec(...Sidecar.COURIER, 'ready', 'echo', 'serves')).toMatchObject({
      output: 'serves\n',
    });
    expect(await keysOf(UPGRADED)).toEqual([499, 500]);
  });

  it('keeps the last backup before a collapse', async () => {
    for (const keys of [0, 1, 2, 3]) await take(keys);
    expect(await keysOf(UPGRADED)).toEqual([500, 0, 2, 3]);
    const backups = await sidecar.backups();
    expect(backups.at(-1)).toMatchObject({ collapsedFrom: backups[0]?.id, stack: 'a,b', isOwn: true });
    expect(await sidecar.shell('restic list snapshots | wc -l')).toBe('8');
  });

  it('keeps all backups of a lost cluster, and reports once that their data has moved on', async () => {
    await sidecar.put(ID_FILE, `${EMPTY} bootstrapped\n`);
    await take(0, 'restore', 'file');
    expect((await sidecar.backups()).at(-1)).toMatchObject({ cluster: EMPTY, precedes: 'file' });
    expect(await sidecar.state()).toMatchObject({ newest: 0 });
    await sidecar.ask('restored', UPGRADED);
    for (const keys of [500, 501]) await take(keys);
    expect([await keysOf(UPGRADED), await keysOf(EMPTY)]).toEqual([
      [500, 0, 2, 3],
      [500, 501],
    ]);
    expect((await sidecar.backups())[0]).toMatchObject({
      isOwn: false,
      isSuperseded: true,
      isOfThisState: true,
    });
  });

  it('rejects a safety backup that shares damaged data, and heals the older one in a repair', async () => {
    await take(502, 'restore');
    const before = await sidecar.backups();
    await sidecar.shell(DAMAGE);
    const { code, output } = await sidecar.node('take', 'restore');
    expect([code, output]).toEqual([
      1,
      expect.stringMatching(/read back.* \/mnt\/mine\/cache is damaged.*repair/),
    ]);
    expect([await sidecar.backups(), await alerts()]).toEqual([before, true]);
    await repair();
    expect(await keysOf(EMPTY)).toEqual([500, 501, 502, 502]);
    expect([(await sidecar.state()).damaged, await alerts()]).toEqual([0, false]);
  });

  it.each([
    ['a damaged pack', DAMAGE],
    ['a missing pack', `rm ${NEWEST_PACK}`],
    ['truncated packs', 'find /mounted/cache/data -type f -newer /var/lib/files/data | xargs truncate -s 99'],
  ])(
    'finds %s of an older backup, prunes nothing, and deletes only that backup in a repair',
    async (_, harm) => {
      const lost = await take(600, 'restore');
      const before = (await sidecar.backups()).map(({ id }) => id);
      await sidecar.shell(harm);
      await sidecar.fill(601);
      expect((await sidecar.node('take', 'command')).output).toMatch(/was taken, but.*is damaged/);
      expect((await sidecar.state()).damaged).toBeGreaterThan(0);
      await repair();
      const after = (await sidecar.backups()).map(({ id }) => id);
      expect(before.filter((id) => !after.includes(id))).toEqual([lost]);
      expect(after.filter((id) => !before.includes(id))).toHaveLength(2);
    },
  );

  it('names a damaged snapshot file, which restic cannot delete', async () => {
    const file = await sidecar.shell(`cd /mounted/cache && ls snapshots/${await take(600, 'restore')}*`);
    await sidecar.shell(`truncate -s 99 /mounted/cache/${file}`);
    expect((await sidecar.node('salvage')).output).toContain(
      `delete the damaged file /mnt/mine/cache/${file},`,
    );
    await sidecar.shell(`rm /mounted/cache/${file}`);
    await repair();
  });

  it('finds a damaged index, and loses no backup in a repair', async () => {
    const before = await sidecar.backups();
    await sidecar.shell('truncate -s 99 $(ls /mounted/cache/index/* | head -n 1)');
    expect((await sidecar.node('take', 'command')).output).toContain('is damaged');
    await repair();
    expect((await sidecar.backups()).slice(0, -1)).toEqual(before);
  });

  it('removes the lock of a killed process before a command', async () => {
    const killed =
      'restic backup --stdin-from-command sleep 60 &>/dev/null & until [[ $(ls /mounted/cache/locks) =~ ^[0-9a-f]{64}$ ]]; do sleep 0.1; done; kill -9 $!; wait';
    await sidecar.shell(killed);
    expect(await sidecar.shell('ls /mounted/cache/locks')).not.toBe('');
    await sidecar.ask('yield');
    expect(await sidecar.shell('ls /mounted/cache/locks')).toBe('');
  });

  it('keeps its schedule beside a backup that is dated in the future, until that is deleted', async () => {
    const own = (await sidecar.backups()).filter(({ isOwn }) => isOwn);
    await sidecar.ask('delete', ...own.map(({ id }) => id));
    await sidecar.shell(
      `echo | restic backup --stdin --time '2099-01-01 00:00:00' --tag format=1,cluster=${EMPTY}`,
    );
    await sidecar.shell('rm /run/brokers/backup-yielded');
    await sidecar.serve();
    await eventually('a backup by schedule', 120, async () => (await sidecar.state()).newest || undefined);
    expect([(await sidecar.state()).future, await alerts()]).toEqual([Date.UTC(2099, 0) / 1000, true]);
    await sidecar.ask('delete', (await sidecar.backups()).at(-1)?.id ?? '');
    await sidecar.ask('look');
    expect(await alerts()).toBe(false);
  });

  it('warns only of a key that does not open the repository', async () => {
    expect(await sidecar.ask('warnings')).toBe('');
    await sidecar.put('/etc/brokers/secrets/backup-key', 'another');
    expect(await sidecar.ask('warnings')).toContain('the key does not open /mnt/mine/cache');
  });
});
