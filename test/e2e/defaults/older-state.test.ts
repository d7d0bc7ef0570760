// Rotates passwords, and then deploys with the state from before.
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { must } from '../../../scripts/command';
import { DeployedRow } from '../contract/deployed-row';
import { Login } from '../contract/row';

const USERS = ['app', 'shop', 'billing'];
let cluster: DeployedRow;
let older: string;
let before: readonly Login[];

async function readLogins(): Promise<readonly Login[]> {
  const login = await cluster.loginOf();
  const logins = USERS.map(async (user) => {
    const { stdout } = await cluster.brokers('connect', cluster.group, `--user=${user}`, '--as=uri');
    return { ...login, user, password: new URL(stdout).password };
  });
  return Promise.all(logins);
}

async function listAdmitted(logins: readonly Login[]): Promise<readonly string[]> {
  const errors = await Promise.all(logins.map((login) => cluster.row.errorOf(login)));
  return logins.flatMap(({ user }, index) => (errors[index] === undefined ? user : []));
}

beforeAll(async () => {
  const place = { prefix: 'e2e-older', subnet: '172.25.29.0/24', front: { hosts: 1 } };
  cluster = await DeployedRow.of('valkey', { ...place, derivedUsers: USERS.slice(1) });
  expect(await cluster.deploy()).toMatchObject({ code: 0 });
  [older, before] = [readFileSync(cluster.stateFile, 'utf8'), await readLogins()];
});

afterAll(() => cluster.remove());

it('lets only the owner read the state of a first deploy, and a saved plan', async () => {
  const modeOf = (path: string): number => statSync(path).mode & 0o777;
  expect(modeOf(cluster.stateFile)).toBe(0o600);
  await cluster.diff();
  expect(modeOf(join(cluster.directory, 'cdktf.out/stacks/local/plan'))).toBe(0o600);
});

it("rotates one user's derived password alone", async () => {
  await cluster.succeeds('rotate', `${cluster.group}/user-shop`, '--yes');
  expect(await listAdmitted(before)).toEqual(['app', 'billing']);
  expect(await listAdmitted(await readLogins())).toEqual(USERS);
  await cluster.expectEmptyPlan();
});

it('delivers no older password to new containers, or while all hosts are down', async () => {
  const newest = readFileSync(cluster.stateFile, 'utf8');
  await must('docker', 'rm', '--force', ...cluster.servers);
  await cluster.mustApply();
  await must('docker', 'stop', ...cluster.servers);
  writeFileSync(cluster.stateFile, older);
  expect(await cluster.errorOf({})).toContain('the Terraform state has an older value of');
  writeFileSync(cluster.stateFile, newest);
  await cluster.mustApply();
  expect(await listAdmitted(before)).toEqual(['app', 'billing']);
});

it('delivers no older password from a restored state, which adopt brings up to date', async () => {
  await cluster.succeeds('rotate', 'app-password', '--yes');
  const current = await readLogins();
  writeFileSync(cluster.stateFile, older);
  expect(await cluster.errorOf({ users: ['app', 'unrelated'] })).toContain(
    'the Terraform state has an older value of',
  );
  expect(await listAdmitted(before)).toEqual(['billing']);
  await cluster.succeeds('adopt');
  await cluster.mustApply();
  expect([await listAdmitted(before), await listAdmitted(current)]).toEqual([['billing'], USERS]);
  await cluster.expectEmptyPlan();
});
