// Uses the backups of release a9ac1bb9 (format 1), before and after the first deploy of this one.
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { startsDuring } from '../../test/e2e/support/containers';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { ask } from '../../test/e2e/valkey/replication';
import { Saved } from '../../test/e2e/backup/saved';

const target = Saved.folder();
const saved = new Saved({
  prefix: 'e2e-bup',
  subnet: '172.29.179.0/24',
  product: 'valkey',
  series: '8.1',
  name: 'old',
  hosts: 3,
  target,
});
let earlier: EarlierVersion;
let logins: readonly Parameters<typeof ask>[0][];

/** Only the primary takes a write. */
function swap(value: string): Promise<unknown> {
  return eventually('the primary', 60, () =>
    Promise.any(logins.map((login) => ask(login, 'GETSET', 'greeting', value))),
  );
}

function askSidecar(number: number, ...words: readonly string[]): Promise<string> {
  return must('docker', 'exec', `${saved.group}-${number}-backup`, '/opt/brokers/bin/backup-node', ...words);
}

beforeAll(async () => {
  earlier = await EarlierVersion.at('a9ac1bb9', { apps: ['saved'] });
  saved.use(earlier.app, 'saved');
  await saved.mustApply();
  const { addresses, password } = await saved.access();
  logins = addresses.map((host) => ({ host, port: 6379, username: 'app', password }));
  await swap('saved');
  // Pauses the schedule, as `backup now` does. Otherwise two hosts could create the repository at once.
  for (const number of [1, 2, 3]) await askSidecar(number, 'yield');
  await eventually('a backup of a replica', 60, () => askSidecar(2, 'take', 'command'));
  saved.use(`${ROOT}/dist/test/e2e/app.js`, 'saved');
});

afterAll(async () => {
  await saved.remove();
  earlier.remove();
  rmSync(target, { recursive: true });
});

describe('a backup of format 1', () => {
  it('is listed, and shown by status, on hosts that still run that release', async () => {
    expect(await saved.backups()).toContainEqual(expect.objectContaining({ reason: 'command', isOwn: true }));
    expect(await saved.refusal('status', '--verbose')).toMatch(/is healthy[^]*backups: (?!.*FAILING)/);
  });

  it('is not restored on hosts that still run that release', async () => {
    await swap('later');
    expect(await saved.refusal('restore GROUP --yes')).toMatch(/deploy first/i);
    expect(await swap('saved')).toBe('later');
  });

  it("is this cluster's after a deploy that restarts each server once for its image, and is verified", async () => {
    const servers = [1, 2, 3].map((number) => `${saved.group}-${number}-server`);
    expect(await startsDuring(servers, () => saved.mustApply())).toEqual(servers);
    const id = (
      await must('docker', 'exec', `${saved.group}-1-server`, 'cat', '/var/lib/valkey/cluster-id')
    ).slice(0, 32);
    expect(new Set((await saved.backups()).map(({ cluster, isOwn }) => `${cluster} ${isOwn}`))).toEqual(
      new Set([`${id} true`]),
    );
    expect(await saved.type('backup verify')).toContain('keys without an expiry: 1 restored, 1 recorded');
  });

  it('is restored after that deploy', async () => {
    // A scheduled backup may have begun before the key was written.
    const { id = '' } =
      (await saved.backups()).find(({ stack, reason }) => stack === undefined && reason === 'command') ?? {};
    await swap('later');
    expect(await saved.type('restore GROUP --yes --at', id)).toContain('1 restored, 1 recorded, 1 before');
    expect(await swap('later')).toBe('saved');
  });

  it('outlives the repair of a later backup', async () => {
    const shell = (line: string): Promise<string> =>
      must('docker', 'exec', `${saved.group}-1-backup`, 'sh', '-c', line);
    await shell('touch /run/before');
    await saved.type('backup now');
    await shell('find /var/backups/brokers/*/data -type f -newer /run/before | xargs truncate --size=99');
    expect(await saved.refusal('backup now')).toContain(`${target}/${saved.group} is damaged`);
    expect(await saved.refusal('status', '--verbose')).toMatch(/repository is damaged[^]*backup repair/);
    expect(await saved.type('backup repair --yes')).toMatch(/deleted the unreadable[^]*are readable/);
    const later = (await saved.backups()).filter(({ stack }) => stack !== undefined).map(({ id }) => id);
    await saved.type('backup delete --yes --id', ...later);
    await saved.type('status');
  });

  it("is restored after all hosts are lost, as another cluster's", async () => {
    const named = async (...words: readonly string[]): Promise<readonly string[]> =>
      (await must('docker', ...words, '--quiet', `--filter=name=${saved.group}`)).split('\n');
    await must('docker', 'rm', '--force', ...(await named('ps', '--all')));
    await must('docker', 'volume', 'rm', ...(await named('volume', 'ls')));
    saved.environment = { BROKERS_START_EMPTY: `${saved.group}@lost` };
    await saved.mustApply();
    saved.environment = {};
    expect(await saved.type('restore GROUP --yes')).toMatch(
      /of another cluster[^]*1 restored, 1 recorded, 0 before/,
    );
    expect(await swap('later')).toBe('saved');
    await saved.type('backup now');
    expect(await saved.refusal('restore GROUP')).toMatch(
      /using this backup:\n.*of this cluster[^]*Add --yes/,
    );
  });
});
