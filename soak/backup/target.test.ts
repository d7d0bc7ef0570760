import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { Authority } from '../../test/command/certificates/authority';
import { S3Service } from '../../test/e2e/backup/s3-service';
import { Sidecar } from '../../test/e2e/backup/sidecar';

const NETWORK = 'e2e-backup-target';
const CA_FILE = '/etc/backup/authority.pem';

let s3: S3Service;
let sidecar: Sidecar;

/** Makes the folder `prefix` of the bucket the target. */
async function useBucket(prefix: string, authority?: string): Promise<void> {
  await sidecar.put('/etc/brokers/secrets/id', s3.accessKeyId);
  await sidecar.put('/etc/brokers/secrets/secret', s3.secretAccessKey);
  if (authority !== undefined) await sidecar.put(CA_FILE, authority);
  await sidecar.configure({
    repositories: `s3:${s3.url}/backups/${prefix}`,
    variables: { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' },
    ...(authority !== undefined && { authority: CA_FILE }),
  });
}

async function errorOf(...words: readonly string[]): Promise<string> {
  const { code, output } = await sidecar.node(...words);
  expect(code, output).toBe(1);
  return output;
}

beforeAll(async () => {
  await must('docker', 'network', 'rm', '--force', NETWORK);
  await must('docker', 'network', 'create', '--subnet=172.29.182.0/24', NETWORK);
  s3 = await S3Service.createWithTls('172.29.182.1:19000');
  sidecar = await Sidecar.start(`${NETWORK}-sidecar`, 'HEAD', NETWORK);
  await sidecar.upgrade();
  await sidecar.fill(7);
});

afterAll(async () => {
  await sidecar.remove();
  await s3.remove();
  await must('docker', 'network', 'rm', NETWORK);
});

describe('an S3 service with a private CA', () => {
  it('stores and returns backups with authority, which verify gets too', async () => {
    await useBucket('trusted', s3.authority);
    const id = await sidecar.ask('take', 'command');
    expect(await sidecar.backups()).toMatchObject([{ id, counts: { 'lasting keys': 7 } }]);
    await sidecar.ask('stage', 'cache', id);
    expect(await sidecar.shell('head -n 1 /var/lib/files/restore/staged')).toBe('7');
    expect(JSON.parse(await sidecar.ask('access'))).toMatchObject({ authority: s3.authority });
  });

  it('is rejected without authority or with another CA, and the error names the option', async () => {
    const other = new Authority('Another CA');
    other.remove();
    for (const authority of [undefined, other.certificate]) {
      await useBucket('trusted', authority);
      expect(await errorOf('list', 'cache')).toMatch(/x509: .*unknown authority.*Set authority/);
    }
  });
});

describe('the check of a target', () => {
  it('creates the repository, and leaves no lock or snapshot in it', async () => {
    await useBucket('new', s3.authority);
    expect(await sidecar.ask('check-target')).toBe('');
    const files = readdirSync(join(s3.bucket, 'new/cache'), { recursive: true, withFileTypes: true });
    expect(
      files
        .filter((each) => each.isFile())
        .map(({ parentPath }) => basename(parentPath))
        .sort(),
    ).toEqual(['cache', 'keys']);
  });

  it('fails for a repository that can be read, but not written to', async () => {
    await s3.stop();
    await s3.start('--read-only');
    await sidecar.ask('list', 'cache');
    expect(await errorOf('check-target')).toMatch(/lock.*Check endpoint, bucket and region/);
    await s3.stop();
    await s3.start();
  });

  it('names the fix for another key, and no other', async () => {
    await sidecar.put('/etc/brokers/secrets/backup-key', 'another key');
    expect(await errorOf('check-target')).toMatch(/^the key does not open .* or use a new target$/m);
  });
});
