import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { timeOf } from '../../lib/command/backup/stored-backups';
import { eventually, must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { S3Service } from '../../test/e2e/backup/s3-service';
import { loseState, Saved } from '../../test/e2e/backup/saved';
import { killTree } from '../../test/e2e/support/process-tree';
import { ask } from '../../test/e2e/valkey/replication';

const KEYS = 500;
/** Gives the S3 service an address that outlives the networks of the clusters. */
const S3_NETWORK = 'e2e-s3';

let s3: S3Service;
let saved: Saved;
let password: string;

/** Sends a command to the primary as the user `app`. The password defaults to that of the first deploy. */
async function tell(command: readonly string[], secret = password): Promise<unknown> {
  const logins = (await saved.access()).addresses.map((host) => ({
    host,
    port: 6379,
    username: 'app',
    password: secret,
  }));
  const primary = await eventually('a primary', 60, () =>
    Promise.any(logins.map((login) => ask(login, 'DEL', 'nothing').then(() => login))),
  );
  return ask(primary, ...command);
}

async function expectSavedKeys(secret = password): Promise<void> {
  expect(await tell(['MGET', 'key:0', `key:${KEYS - 1}`, 'later'], secret)).toEqual([
    '0',
    String(KEYS - 1),
    null,
  ]);
}

function filesOf(folder: string): readonly string[] {
  const found = readdirSync(join(s3.bucket, folder), { recursive: true, withFileTypes: true });
  return found.filter((each) => each.isFile()).map((each) => join(each.parentPath, each.name));
}

beforeAll(async () => {
  await must('docker', 'network', 'rm', '--force', S3_NETWORK);
  await must('docker', 'network', 'create', '--subnet=172.29.181.0/24', S3_NETWORK);
  s3 = await S3Service.create('172.29.181.1:19000');
  saved = new Saved({
    prefix: 'e2e-bvk',
    subnet: '172.29.180.0/24',
    product: 'valkey',
    name: 'old',
    hosts: 3,
    target: s3.url,
    keep: 4,
  });
  saved.environment = { TF_VAR_access_key_id: s3.accessKeyId, TF_VAR_secret_access_key: s3.secretAccessKey };
  await saved.mustApply();
  ({ password } = await saved.access());
  await tell(['MSET', ...Array.from({ length: KEYS }, (_, index) => [`key:${index}`, String(index)]).flat()]);
});

afterAll(async () => {
  await saved.remove();
  await s3.remove();
  await must('docker', 'network', 'rm', S3_NETWORK);
});

describe('the backups of Valkey', () => {
  it('start automatically, and the deploy mentions the key once', async () => {
    await eventually('a backup by schedule', 150, async () =>
      /backups: the newest is from \d{4}-/.exec(await saved.type('status', '--verbose'))?.at(0),
    );
    expect(await saved.backups()).toMatchObject([{ reason: 'schedule', format: '1', product: 'valkey' }]);
    expect(saved.transcript).toContain('No backup opens without it');
    expect((await saved.plan()).output).toContain('No changes');
  });

  it('are taken while a host is down', async () => {
    const host = ['server', 'sentinel', 'backup'].map((service) => `${saved.group}-3-${service}`);
    await must('docker', 'stop', ...host);
    expect(await saved.type('backup now')).toMatch(/-[12] has taken a backup/);
    expect(await saved.refusal('restore GROUP --yes')).toContain('A restore needs every host');
    await must('docker', 'start', ...host);
  });

  it('ask before they overwrite, and come back after a killed restore', async () => {
    await tell(['SET', 'later', 'yes']);
    expect(await saved.refusal('restore GROUP')).toMatch(/all their keys are replaced.*Add --yes/);
    const words = [join(ROOT, 'dist/lib/command/main.js'), 'restore', saved.group, '--yes'];
    const killed = spawn(process.execPath, words, { cwd: saved.directory });
    killed.stdout.on('data', (text: Buffer) => {
      if (text.includes(': stopping')) setTimeout(() => killTree(killed.pid ?? Number.NaN), 1500);
    });
    expect(await once(killed, 'close')).toEqual([null, 'SIGKILL']);
    expect(await saved.refusal('status', '--verbose')).toContain('a restore has not finished');
    await saved.type('restore GROUP --yes');
    await expectSavedKeys();
  });

  it('have saved the state before the restore', async () => {
    const [before] = (await saved.backups()).filter(({ reason }) => reason === 'restore');
    await saved.type('restore GROUP --yes --at', timeOf(before ?? { time: 0 }));
    expect(await tell(['GETDEL', 'later'])).toBe('yes');
  });

  it('reject a file that is not a dump, and accept one that is', async () => {
    const [file, starts] = [join(saved.directory, 'dump.rdb'), await saved.starts()];
    writeFileSync(file, 'no dump');
    expect(await saved.refusal('restore GROUP --yes --from', file)).toMatch(
      /not an RDB file[^]*Nothing was overwritten/,
    );
    expect(await saved.starts()).toBe(starts);
    const server = `${saved.group}-1-server`;
    const dump =
      'REDISCLI_AUTH=$(cat /etc/brokers/secrets/inner-password) valkey-cli --user inner --rdb /run/dump';
    await must('docker', 'exec', server, 'sh', '-c', dump);
    writeFileSync(file, await must('docker', 'exec', server, 'base64', '/run/dump'), 'base64');
    await tell(['SET', 'later', 'yes']);
    await saved.type('restore GROUP --yes --from', file);
    await expectSavedKeys();
  });

  it('fail clearly while the bucket is away, and keep only the newest afterwards', async () => {
    await s3.stop();
    expect(await saved.refusal('backup now')).toMatch(/cannot be reached.*connection refused/);
    const { code, output } = await saved.brokers('status', '--verbose');
    expect([code, output]).toEqual([3, expect.stringContaining('FAILING')]);
    await s3.start();
    await saved.type('backup now');
    expect(await saved.backups()).toHaveLength(4);
    await saved.type('status');
  });

  it('harm no cluster when they are damaged', async () => {
    const starts = await saved.starts();
    const packs = filesOf(`brokers/prod/${saved.group}/data`).map(
      (path) => [path, readFileSync(path)] as const,
    );
    for (const [path, bytes] of packs)
      writeFileSync(
        path,
        bytes.map((byte) => byte ^ 1),
      );
    const told = await saved.refusal('restore GROUP --yes');
    for (const [path, bytes] of packs) writeFileSync(path, bytes);
    expect(told).toMatch(/cannot be read[^]*Nothing was overwritten/);
    expect(await saved.starts()).toBe(starts);
    await expectSavedKeys();
  });

  it('print no secret', async () => {
    const { administrator } = await saved.access();
    const key = await must(
      'docker',
      'exec',
      `${saved.group}-1-backup`,
      'cat',
      '/etc/brokers/secrets/backup-key',
    );
    await saved.expectUntold(key, administrator, password, s3.secretAccessKey);
    expect(
      filesOf('.').filter((path) => [password, 'key:499'].some((text) => readFileSync(path).includes(text))),
    ).toEqual([]);
  });
});

describe('a lost state', () => {
  it('gets its secrets back from the hosts, and no host restarts', async () => {
    const [starts, before] = [await saved.starts(), await saved.access()];
    expect(await saved.refusal('adopt')).toContain('already has its clusters');
    loseState(saved);
    expect((await saved.applyBesideLeftovers()).output).toContain('npx cdktf-brokers adopt');
    await saved.type('adopt');
    await saved.mustApply();
    expect(await saved.starts()).toBe(starts);
    expect(await saved.access()).toEqual(before);
    expect((await saved.plan()).output).toContain('No changes');
    await expectSavedKeys();
  });
});

describe('a new cluster of another name and size', () => {
  it('gets the keys and the passwords with the key alone', async () => {
    const previous = saved.group;
    saved = await saved.successor({ hosts: 4 });
    expect(await saved.type('restore GROUP --yes --of', previous)).toContain('previous passwords');
    await expectSavedKeys((await saved.access()).password);
    await saved.mustApply();
    await expectSavedKeys();
  });

  it('opens no backup with another key', async () => {
    const before = filesOf('.');
    saved.environment['TF_VAR_backup_key'] = 'another key';
    await saved.mustApply();
    expect(await saved.refusal('backup now')).toContain('the key does not open');
    expect(filesOf('.')).toEqual(before);
  });
});
