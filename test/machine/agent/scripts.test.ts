import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { scriptCommand } from '../../../lib/machine/agent/commands';

/** Validation rejects such a folder. The scripts must not rely on that. */
const DATA = "data of $HOME's *";
let root: string;

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
}

/** Runs a script on the fake machine in `root`. The output includes the calls to the mocked programs. */
function run(name: string, ...args: readonly string[]): { status: number | null; stdout: string } {
  const command = scriptCommand(name, ...args).replace(/\/(?:etc|opt|proc)\//g, `${root}$&`);
  const env = { PATH: `${root}/bin:${process.env['PATH'] ?? ''}` };
  const { status, stdout } = spawnSync('sh', ['-c', command], { cwd: root, env, encoding: 'utf8' });
  return { status, stdout };
}

const list = (path: string): string[] => readdirSync(join(root, path)).sort();

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'machine-'));
  for (const program of ['systemctl', 'systemd-run', 'docker', 'sync', 'umount'])
    write({ [`bin/${program}`]: `#!/bin/sh\necho ${program} "$@"\n` });
  write({ 'bin/mountpoint': '#!/bin/sh\n', 'proc/sys/kernel/random/boot_id': 'first\n' });
  for (const folder of ['own/a-1/main', 'own/a-2/main', 'own/b-1/main', 'own-too/a-1/main']) {
    const unit = `etc/systemd/system/${folder.replaceAll('/', '.')}.service`;
    const homes = ['etc/brokers/services', 'opt/brokers/services', DATA];
    write({ [unit]: '', ...Object.fromEntries(homes.map((home) => [`${home}/${folder}/file`, ''])) });
  }
  write({ 'data/neighbour': '' });
});

afterEach(() => {
  rmSync(root, { recursive: true });
});

describe('the removal of services', () => {
  it('keeps the listed ones and all data, and renames the data of a group that stays', () => {
    const { status, stdout } = run('pool-remove-services', 'own', join(root, DATA), 'own/a-1/main', 'a');
    expect(status).toBe(0);
    expect(stdout).toContain('systemctl --quiet disable --now own.a-2.main.service own.b-1.main.service\n');
    expect(list('etc/systemd/system')).toEqual(['own-too.a-1.main.service', 'own.a-1.main.service']);
    for (const home of ['etc', 'opt']) expect(list(`${home}/brokers/services/own`)).toEqual(['a-1']);
    expect(list(`${DATA}/own`).join(' ')).toMatch(/^a-1 a-2\.main\.left-\d{8}T\d{6}Z b-1$/);
  });
});

describe('the removal of a deployment', () => {
  it.each([
    ['keep-data', ['own', 'own-too']],
    ['delete-data', ['own-too']],
  ])('with %s leaves the data of %j, and nothing else is touched', (choice, left) => {
    expect(run('pool-vacate', 'own', join(root, DATA), '.mark', choice).status).toBe(0);
    expect(list(DATA)).toEqual(left);
    for (const home of ['etc', 'opt']) expect(list(`${home}/brokers/services`)).toEqual(['own-too']);
    expect(existsSync(join(root, 'data/neighbour'))).toBe(true);
  });

  it('rejects an empty name', () => {
    expect(run('pool-vacate', '', join(root, DATA), '.mark', 'delete-data').status).not.toBe(0);
    expect(list(DATA)).toEqual(['own', 'own-too']);
  });
});

it.each([
  [
    ['first', 'self', 'echo update', 'a', 'b'],
    0,
    /^systemctl stop a b\nupdate\nsystemd-run .* systemctl reboot\n$/,
  ],
  [['first', 'outside', ':'], 0, /^sync\n$/],
  [['first', 'self', 'exit 3', 'a'], 1, /^systemctl stop a\nsystemctl start a\n$/],
  [['earlier', 'self', 'echo update', 'a'], 0, /^$/],
])('a reboot with %j exits %i', (args, status, calls) => {
  const result = run('pool-reboot', ...args);
  expect(result.status).toBe(status);
  expect(result.stdout).toMatch(calls);
});

it.each([
  [['stop', '/disk'], 'systemctl stop own.a-1.main.service\nsync\numount /disk\n'],
  [
    ['disable', '', 'own-too.*.service', 'gone.service'],
    'systemctl disable --now own-too.a-1.main.service\n',
  ],
  [['stop', '', 'gone.*.service'], ''],
])('an ECS machine stops the units that it has of %j', (args, stdout) => {
  write({ 'opt/brokers/host/settings': "SERVICE='own.a-1.main.service gone.service'\n" });
  expect(run('ecs-stop', ...args)).toEqual({ status: 0, stdout });
});

it.each([
  [{}, 'declared'],
  [{ 'opt/brokers/host/booted': '' }, 'running'],
])("a shared ECS machine with %j has the engine's %s settings", (files, settings) => {
  const scripts = {
    'opt/brokers/host/bootstrap': '#!/bin/sh\n',
    'opt/brokers/host/data-disk': '#!/bin/sh\n',
  };
  write({ ...files, ...scripts, declared: 'declared', engine: 'running' });
  expect(
    run('ecs-set-up', ...['declared', 'engine', `${DATA}/new`].map((path) => join(root, path))).status,
  ).toBe(0);
  expect(readFileSync(join(root, 'engine'), 'utf8')).toBe(settings);
  expect(list(DATA)).toContain('new');
});
