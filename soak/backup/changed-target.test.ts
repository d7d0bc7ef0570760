// Tests which deploys depend on the backup target, beginning with an upgrade from the previous release.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { Authority } from '../../test/command/certificates/authority';
import { S3Service } from '../../test/e2e/backup/s3-service';
import { Saved } from '../../test/e2e/backup/saved';
import { PREVIOUS_RELEASE } from '../../test/e2e/contract/upgrade';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { ask } from '../../test/e2e/valkey/replication';

/** Gives the S3 service an address that outlives the networks of the clusters. */
const S3_NETWORK = 'e2e-changed-s3';
const PASSED = 'each host can write to the backup target';

let earlier: EarlierVersion;
let s3: S3Service;
let saved: Saved;

async function swap(value: string): Promise<unknown> {
  const { addresses, password } = await saved.access();
  const logins = addresses.map((host) => ({ host, port: 6379, username: 'app', password }));
  return eventually('the primary', 60, () =>
    Promise.any(logins.map((login) => ask(login, 'GETSET', 'greeting', value))),
  );
}

beforeAll(async () => {
  earlier = await EarlierVersion.at(PREVIOUS_RELEASE, { apps: ['saved'] });
  await must('docker', 'network', 'rm', '--force', S3_NETWORK);
  await must('docker', 'network', 'create', '--subnet=172.29.183.0/24', S3_NETWORK);
  s3 = await S3Service.createWithTls('172.29.183.1:19000');
  const place = { prefix: 'e2e-bct', subnet: '172.29.184.0/24' };
  saved = new Saved({ ...place, product: 'valkey', series: '8.1', name: 'it', hosts: 3, target: s3.url });
  saved.environment = { TF_VAR_access_key_id: s3.accessKeyId, TF_VAR_secret_access_key: s3.secretAccessKey };
  saved.use(earlier.app, 'saved');
  await saved.mustApply();
  saved.use(join(ROOT, 'dist/test/e2e/app.js'), 'saved');
});

afterAll(async () => {
  await saved.remove();
  await s3.remove();
  await must('docker', 'network', 'rm', S3_NETWORK);
  earlier.remove();
});

it('fails for a target that the previous release has deployed unchecked', async () => {
  expect(await saved.errorOf({})).toMatch(
    /cannot write.*x509: .*Set authority.*The cluster itself is deployed/,
  );
});

it('fails for a wrong CA, also when the deploy is repeated', async () => {
  const other = new Authority('Another CA');
  other.remove();
  const error = new RegExp(`${saved.group}-1: .*x509: .*Set authority`);
  expect(await saved.errorOf({ authority: other.certificate })).toMatch(error);
  expect(await saved.errorOf({})).toMatch(error);
});

it('passes with the right CA, which backup, verify and restore then use', async () => {
  await swap('saved');
  expect(await saved.outputOf({ authority: s3.authority })).toContain(PASSED);
  await eventually('a backup by schedule', 180, async () => (await saved.backups()).at(0));
  await saved.type('backup now');
  expect(await saved.type('backup verify')).toContain('is verified');
  await swap('later');
  await saved.type('restore GROUP --yes');
  expect(await swap('later')).toBe('saved');
});

it('fails for wrong credentials, and prints none', async () => {
  const wrong = 'a-wrong-secret-key';
  saved.environment['TF_VAR_secret_access_key'] = wrong;
  expect(await saved.errorOf({})).toMatch(/-1: .*signature.*that the access key may list/i);
  await saved.expectUntold(wrong, s3.secretAccessKey);
  saved.environment['TF_VAR_secret_access_key'] = s3.secretAccessKey;
  expect(await saved.outputOf({})).toContain(PASSED);
});

it('restarts the sidecars and adds a host while the unchanged target is down', async () => {
  await s3.stop();
  expect(await saved.outputOf({ keep: 5, hosts: 4 })).not.toContain('backup target');
});
