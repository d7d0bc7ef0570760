/** Runs the real script of the cluster id on temporary folders. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deployCluster, recoveryOf } from '../../../lib/rollout/agent/cluster-deploy';
import { inlineScript } from '../../../lib/rollout/agent/engine/inline-script';
import { CLUSTER_ID_SCRIPT, DataFolder } from '../../../lib/rollout/agent/files/data-folder';
import { ClusterInput, INPUT_VARIABLE } from '../../../lib/rollout/agent/input';
import { DeclaredGroup } from '../../../lib/rollout/agent/request';
import { IGroupControl, IServiceControl, RollOutError } from '../../../lib/rollout/rules/control';
import { assertDataKept, dataAdvice } from '../../../lib/rollout/rules/identity-check';
import { Run } from '../../../lib/rollout/rules/targets';

const HOSTS = ['mq-1', 'mq-2', 'mq-3'];
const [FIRST, LATER] = [{ isNew: true }, { isNew: false }];
const GROUP = { name: 'mq', stack: 'prod', backup: {} } as DeclaredGroup;
let root: string;
let run: Run;
let printed: string[];

const pathOf = (host: string, ...names: readonly string[]): string => join(root, host, ...names);
const idOf = (host: string): string =>
  readFileSync(pathOf(host, 'data/cluster-id'), 'utf8').split('\n')[0] ?? '';

function script(host: string, action: string, ...args: readonly string[]) {
  const [program = '', ...words] = inlineScript(
    CLUSTER_ID_SCRIPT,
    action,
    pathOf(host, 'data'),
    pathOf(host, 'etc'),
  );
  const { status, stdout, stderr } = spawnSync(program, [...words, ...args], { encoding: 'utf8' });
  return { code: status ?? 1, stdout, stderr };
}

function empty(folder: 'data' | 'etc', hosts = HOSTS): void {
  for (const host of hosts) {
    rmSync(pathOf(host, folder), { recursive: true, force: true });
    mkdirSync(pathOf(host, folder), { recursive: true });
  }
}

function deploy(step: Partial<ClusterInput>, work = (_: IGroupControl) => Promise.resolve()): Promise<void> {
  vi.stubEnv(INPUT_VARIABLE, JSON.stringify({ cluster: { createdAt: '2020-01-01T00:00:00Z', ...step } }));
  return deployCluster(GROUP, run, work);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'cluster-id-'));
  vi.stubEnv('HOME', root);
  empty('data');
  empty('etc');
  const hosts = HOSTS.map((name) => {
    const data = new DataFolder('broker', (action, args) => Promise.resolve(script(name, action, ...args)));
    return { name, services: [{ name: 'broker', data } as unknown as IServiceControl] };
  });
  printed = [];
  const io = { print: (line: string) => printed.push(line), now: Date.now, pause: () => Promise.resolve() };
  run = { group: { name: 'mq', hosts, readyTimeoutSeconds: 1 }, io };
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

it('gives all hosts one id, keeps it, and forbids a bootstrap only once the cluster has been healthy', async () => {
  await deploy(FIRST, () => {
    expect(existsSync(pathOf('mq-1', 'etc/no-bootstrap'))).toBe(false);
    return Promise.resolve();
  });
  const id = idOf('mq-1');
  expect(id).toMatch(/^[0-9a-f]{32} bootstrapped$/);
  expect(readFileSync(pathOf('mq-1', 'etc/no-bootstrap'), 'utf8')).toMatch(
    /BROKERS_START_EMPTY=mq@\S+ npx cdktf deploy prod and then npx cdktf-brokers restore prod mq/,
  );
  empty('data', ['mq-2', 'mq-3']);
  await deploy(LATER);
  expect(HOSTS.map(idOf)).toEqual([id, id, id]);
});

it('marks the data of an earlier release as upgraded', async () => {
  writeFileSync(pathOf('mq-2', 'data/a log'), 'messages');
  utimesSync(pathOf('mq-2', 'data/a log'), new Date('2019-01-01'), new Date('2019-01-01'));
  await deploy(FIRST);
  expect(new Set(HOSTS.map(idOf))).toEqual(new Set([expect.stringMatching(/ upgraded$/)]));
});

it('keeps the id when a failed first deploy is repeated', async () => {
  await expect(deploy(FIRST, () => Promise.reject(new RollOutError('slow')))).rejects.toThrow('slow');
  const id = idOf('mq-1');
  await deploy(FIRST);
  expect(idOf('mq-3')).toBe(id);
});

it.each([
  ['disks', ['data']],
  ['hosts', ['data', 'etc']],
] as const)('starts nothing after the loss of all %s, until it is told to', async (_, folders) => {
  await deploy(FIRST);
  const before = idOf('mq-1');
  for (const folder of folders) empty(folder);
  writeFileSync(pathOf('mq-1', 'data/written by a server that waits'), '');
  const work = vi.fn(() => Promise.resolve());
  // Only the plan knows whether an entry has been used.
  vi.stubEnv('BROKERS_START_EMPTY', 'mq@earlier');
  await expect(deploy(LATER, work)).rejects.toThrow(
    /all data of this cluster is gone[^]*START_EMPTY=mq@\S+ npx cdktf deploy prod\n {2}npx cdktf-brokers restore prod mq\n.*\{"prod":\{"startEmpty":\["mq@/,
  );
  expect(work).not.toHaveBeenCalled();

  await deploy({ ...LATER, startsEmpty: true }, () => {
    expect(existsSync(pathOf('mq-1', 'etc/no-bootstrap'))).toBe(false);
    return Promise.resolve();
  });
  expect(idOf('mq-1')).not.toBe(before);
  expect(printed).toEqual(['mq: starts empty, with a new id']);
});

it('holds a service without its folder until a command finds the data elsewhere', async () => {
  await deploy(FIRST);
  expect(await dataAdvice(run, recoveryOf(GROUP))).toBeUndefined();
  rmSync(pathOf('mq-1', 'data'), { recursive: true });
  expect(await dataAdvice(run, recoveryOf(GROUP))).toMatch(/^mq-1: the data folder .* is missing/);
  await assertDataKept(run, recoveryOf(GROUP));
  expect(script('mq-1', 'check').code).toBe(0);

  for (const host of HOSTS) rmSync(pathOf(host, 'data'), { recursive: true });
  await expect(assertDataKept(run, recoveryOf(GROUP))).rejects.toThrow('is gone');
  expect(existsSync(pathOf('mq-1', 'data'))).toBe(false);
});

it('leaves out a host whose disk is not mounted', async () => {
  await deploy(FIRST);
  empty('data', ['mq-2']);
  writeFileSync(pathOf('mq-2', 'etc/data-mount'), '/data-disk\n');
  const work = ({ hosts }: IGroupControl) =>
    Promise.reject(new RollOutError(hosts.flatMap(({ unreachable }) => unreachable ?? []).join()));
  await expect(deploy(LATER, work)).rejects.toThrow(
    /^mq-2: the disk of .* is not mounted: mount it at \/data-disk,/,
  );
  expect(existsSync(pathOf('mq-2', 'data/cluster-id'))).toBe(false);
});

it('rejects the disk of another cluster', async () => {
  await deploy(FIRST);
  writeFileSync(pathOf('mq-3', 'data/cluster-id'), `${'f'.repeat(32)} bootstrapped\nbroker\n`);
  expect(script('mq-3', 'inspect', '0').stdout).toContain('has the data of another cluster');
  await expect(deploy(LATER)).rejects.toThrow(/: mq-1, mq-2\n {2}cluster f{32}: mq-3\nAttach/);
});

it('only warns when the id cannot be written to a full disk', async () => {
  mkdirSync(pathOf('mq-2', 'data/cluster-id/in the way'), { recursive: true });
  await deploy(FIRST);
  expect(printed.join()).toContain('mq-2: WARNING: cannot record the cluster id');
  expect(existsSync(pathOf('mq-2', 'etc/cluster-id'))).toBe(false);
});

it('does not start empty while an unreachable host may have the data', async () => {
  const hosts = [...run.group.hosts, { name: 'mq-4', services: [], unreachable: 'mq-4 is off' }];
  run = { ...run, group: { ...run.group, hosts } };
  await expect(deploy({ startsEmpty: true })).rejects.toThrow(
    'not started empty, because mq-4 may have its data',
  );
});

it('still forbids a bootstrap during a deploy without the confirmation', async () => {
  await deploy(FIRST);
  await deploy(LATER, () => {
    expect(existsSync(pathOf('mq-1', 'etc/no-bootstrap'))).toBe(true);
    return Promise.resolve();
  });
});
