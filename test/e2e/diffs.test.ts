// Compares the whole output of Terraform's plans with the files in `diffs`.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { STARTERS } from '../../lib/command/init/product-starters';
import { programOf } from '../../lib/command/init/starters';
import { ROOT } from '../../scripts/load';
import { Pairs } from '../command/certificates/pairs';
import type { DiffSettings } from './apps/diffs';
import { Deployment } from './support/deployment';

const PLACE = { prefix: 'e2e-diffs', subnet: '172.26.215.0/24' };
const pairs = new Pairs([
  'DNS:mq.example.com',
  ...[11, 12, 13, 14, 15].map((last) => `IP:172.26.215.${last}`),
]);
const issue = (name: string, end: string): DiffSettings['tls'] => ({
  ...pairs.issueUntil(name, new Date(end)),
  authority: pairs.authority,
});
const DEPLOYED: DiffSettings = {
  ...PLACE,
  tls: issue('first', '2044-03-01'),
  hosts: 3,
  version: 'V4_3',
  consumerTimeout: 1_800_000,
  queues: ['orders'],
  users: ['app', 'intern'],
  teams: [],
};
const deployment = new Deployment<DiffSettings>(DEPLOYED, 'diffs');

/** Returns what the plan prints after the refresh, without the values that differ between runs or releases. */
async function readDiff(of: Pick<Deployment, 'plan'>): Promise<string> {
  const { code, output } = await of.plan();
  expect(code, output).toBe(0);
  return output
    .slice(output.indexOf('Terraform used the'), output.lastIndexOf('\n\n─'))
    .replace(/\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g, 'ID')
    .replace(/\d{4}-\d\d-\d\dT[\d:]+Z/g, 'TIME')
    .replace(/[\da-f]{64}|\b(?:[\dA-F]{32}|[\da-f]{12}|(?<=")[\da-f]{8}(?="))\b/g, 'CHECKSUM')
    .replace(/"(?:\w{4}:){11}\w{4}"/, '"ID"')
    .replace(/10\.213\.\d+\./g, '10.213.0.')
    .concat('\n');
}

beforeAll(() => deployment.mustApply());

afterAll(async () => {
  await deployment.remove();
  pairs.remove();
});

it('shows the first deploy of init rabbitmq', async () => {
  const project = new Deployment({ prefix: 'e2e-first-diff', subnet: '' });
  onTestFinished(() => project.remove());
  const modules = join(project.directory, 'node_modules');
  mkdirSync(modules);
  symlinkSync(ROOT, join(modules, 'cdktf-brokers'));
  symlinkSync(join(ROOT, 'node_modules/cdktf'), join(modules, 'cdktf'));
  const starter = STARTERS['rabbitmq'];
  assert(starter);
  const program = programOf('rabbitmq', starter, { platform: 'docker', isInChina: false });
  writeFileSync(join(project.directory, 'main.mts'), program.replace("'messaging'", "'local'"));
  project.use('main.mts');
  await expect(await readDiff(project)).toMatchFileSnapshot('diffs/first-deploy.txt');
});

it.each<[string, Partial<DiffSettings>, number]>([
  ['new-queue', { queues: ['orders', 'invoices'] }, 60],
  ['new-team', { teams: ['cinder'] }, 60],
  ['restarting-setting', { consumerTimeout: 600_000 }, 60],
  ['removed-user', { users: ['app'] }, 60],
  ['renewed-certificate', { tls: issue('second', '2045-03-01') }, 60],
  ['growth', { hosts: 5 }, 150],
  ['upgrade', { version: 'V4_4' }, 150],
])('shows %s', async (name, change, maxLines) => {
  deployment.change({ ...DEPLOYED, ...change });
  const diff = await readDiff(deployment);
  await expect(diff).toMatchFileSnapshot(`diffs/${name}.txt`);
  expect(diff.split('\n').length).toBeLessThanOrEqual(maxLines);
});
