// Goes from separate backup folders, deployed by the previous release, to a share that one server then loses.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { StoredBackup } from '../../lib/rollout/operator/backup/stored-backup';
import { eventually } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { backupsOf } from '../../test/e2e/backup/saved';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { ServersSite } from '../../test/e2e/contract/servers-site';
import { PREVIOUS_FLAGS, PREVIOUS_RELEASE } from '../../test/e2e/contract/upgrade';
import { loginOf } from '../../test/e2e/contract/valkey';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { ask } from '../../test/e2e/valkey/replication';

const FOLDER = '/mnt/share/brokers';
const MOUNT = 'mount /mnt/share';
const NOT_SHARED = `the backup folder ${FOLDER} is not the same`;

let earlier: EarlierVersion;
let site: ServersSite;
let cluster: DeployedRow;
/** The backups in the folders of the second and the third server. */
const ids: string[] = [];

function on(number: number, script: string): Promise<string> {
  return site.servers.machines[number - 1]?.execOrThrow(script) ?? Promise.reject(new Error('no server'));
}

/** Resolves to the exit code of a command, and its output on one line. */
async function brokers(...words: readonly string[]): Promise<[number, string]> {
  const { code, output } = await cluster.brokers(...words);
  return [code, output.replace(/\s+/g, ' ')];
}

async function swap(value: string): Promise<unknown> {
  const login = loginOf(await cluster.loginOf());
  return eventually('the primary', 60, () => ask(login, 'GETSET', 'greeting', value));
}

async function findBackup(id = ''): Promise<StoredBackup | undefined> {
  return (await backupsOf(cluster)).find((each) => each.id === id);
}

beforeAll(async () => {
  earlier = await EarlierVersion.at(PREVIOUS_RELEASE, { apps: ['contract'] });
  site = await ServersSite.start('backup-folder', '172.25.12.0/24', [], { hosts: 1 });
  cluster = await DeployedRow.of('valkey', { ...site.place, series: '8.1', backupTo: FOLDER });
  cluster.use(earlier.app, 'contract');
  cluster.setContext(PREVIOUS_FLAGS);
  await cluster.mustApply();
  // The first host has the primary, which takes no backup.
  for (const number of [2, 3]) {
    await swap(`saved on ${number}`);
    const node = `docker exec local.${cluster.group}-${number}.backup /opt/brokers/bin/backup-node`;
    ids.push(
      await eventually('a backup', 60, () => on(number, `${node} yield >/dev/null; ${node} take command`)),
    );
  }
  cluster.use(join(ROOT, 'dist/test/e2e/app.js'), 'contract');
});

afterAll(async () => {
  await site.remove();
  await cluster.remove();
  earlier.remove();
});

it('lists and restores the backups of all folders, while the hosts run the previous release', async () => {
  const [, list] = await brokers('backup', 'list');
  for (const [index, host] of cluster.names(2, 3).entries())
    expect(list).toMatch(new RegExp(`${ids[index]} [^(]*\\(only on ${host}\\)`));
  await cluster.succeeds('restore', cluster.group, '--at', ids[0] ?? '', '--yes');
  expect(await swap('later')).toBe('saved on 2');
  expect(await on(2, `docker exec local.${cluster.group}-2.backup ls /var/tmp`)).toBe('');
});

it('fails the deploy of separate folders, and reports them in check and status', async () => {
  expect(await brokers('check')).toEqual([0, expect.stringContaining(`warning ${NOT_SHARED} as on`)]);
  expect(await on(1, `find ${FOLDER} -name '.cdktf-brokers-*'`)).toBe('');
  expect(await cluster.errorOf({})).toContain(`${NOT_SHARED} on all machines`);
  expect(await brokers('status')).toEqual([3, expect.stringContaining(NOT_SHARED)]);
});

it('verifies and deletes a backup that only one server has', async () => {
  expect(await cluster.succeeds('backup', 'verify', '--at', ids[1] ?? '')).toContain('is verified');
  await cluster.succeeds('backup', 'delete', '--id', ids[1] ?? '', '--yes');
  expect(await findBackup(ids[1])).toBeUndefined();
  expect(await findBackup(ids[0])).toMatchObject({ hosts: cluster.names(2) });
});

it('accepts a share once the hosts have restarted with it', async () => {
  for (const number of [1, 2, 3]) await on(number, 'mv /mnt/share /mnt/old');
  await site.mountShare('/mnt/share');
  await on(2, 'cp -a /mnt/old/brokers /mnt/share');
  expect(await brokers('status')).toEqual([3, expect.stringContaining('was mounted or unmounted after')]);
  for (const host of cluster.names(1, 2, 3)) await cluster.succeeds('restart', host);
  expect(await cluster.succeeds('backup', 'now')).not.toContain('WARNING');
  expect(await findBackup(ids[0])).toEqual(
    expect.not.objectContaining({ hosts: expect.anything() as unknown }),
  );
  expect(await brokers('check')).toEqual([0, expect.stringContaining('all ok the servers share')]);
  await cluster.mustApply();
  await cluster.succeeds('status');
  await cluster.expectEmptyPlan();
});

it('finds a share that was unmounted on one server', async () => {
  await on(3, 'umount /mnt/share');
  const problem = `no repository on ${cluster.group}-3`;
  expect(await brokers('status')).toEqual([3, expect.stringContaining(problem)]);
  expect((await brokers('check'))[1]).toContain(`${NOT_SHARED} as on ${site.servers.logins[2]}`);
  expect((await cluster.plan()).output.replace(/\s+/g, ' ')).toContain(problem);
  expect(await cluster.errorOf({})).toContain(problem);
  await on(3, MOUNT);
  await cluster.mustApply();
  await cluster.succeeds('status');
});

it('fails each deploy of a new folder until all hosts can write to it', async () => {
  await on(3, 'mkdir /mnt/share/new && mount -o remount,bind,ro /mnt/share');
  const error = new RegExp(
    `${cluster.group}-3: .*read-only file system.*Mount /mnt/share/new on this machine`,
  );
  expect(await cluster.errorOf({ backupTo: '/mnt/share/new' })).toMatch(error);
  expect(await cluster.errorOf({})).toMatch(error);
  await on(3, 'mount -o remount,bind,rw /mnt/share');
  await cluster.succeeds('restart', `${cluster.group}-3`);
  expect(await cluster.outputOf({})).toContain('each host can write to the backup target');
});
