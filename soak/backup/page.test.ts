// Runs the commands of docs/backup.md in a folder that has only the installed package.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BACKUP_SOFTWARE } from '../../lib/backup/sidecars';
import { buildSpecFor } from '../../lib/images/recipes';
import { must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { EmptyProject } from '../../test/package/empty-project';
import { Deployment } from '../../test/e2e/support/deployment';
import { FirstProject, succeeding } from '../../test/e2e/support/first-project';
import { loseState, Saved } from '../../test/e2e/backup/saved';

const PAGE = readFileSync(join(ROOT, 'docs/backup.md'), 'utf8');
const [FIRST, SECOND] = ['e2e-page-first', 'e2e-page-second'];

const installed = new EmptyProject([]);
const project = new FirstProject(installed, 'valkey');
const target = Saved.folder();
const untyped = new Set(PAGE.split(/^#+ /m).filter((section) => section.includes('```sh')));
/** Values that replace the page's example arguments. */
const own: Record<string, string> = { cache: FIRST, orders: SECOND, 'old-cache': FIRST };

/** Returns the page's program, with this test's names and with additional options for its `Backup`. */
function program(options = ''): string {
  return (/```ts\n([^`]+)/.exec(PAGE)?.[1] ?? '')
    .replace("'local'", "'e2e-page-stack'")
    .replace("'cache'", `'${own['cache']}'`)
    .replace('/var/backups/brokers', target)
    .replace('keep: 28,', `$&${options}`);
}

/** Returns a section that has commands, and marks it as tested. */
function sectionOf(heading: string): string {
  const section = [...untyped].find((each) => each.startsWith(`${heading}\n`)) ?? '';
  expect(untyped.delete(section)).toBe(true);
  return section;
}

/** Runs the commands of a section. Calls `after` with the output of each. */
async function type(heading: string, after?: (output: string) => Promise<void>): Promise<string> {
  const section = sectionOf(heading);
  let all = '';
  for (const [, variable, tool, line = ''] of section.matchAll(
    /^(?:(\w+)=cache )?npx (cdktf-brokers|cdktf) (.+)/gm,
  )) {
    const words = line.split(' ').map((word) => own[word] ?? word);
    const { environment } = project;
    project.environment = { ...environment, ...(variable !== undefined && { [variable]: own['cache'] }) };
    const asks = words[0] === 'restore' || words[1] === 'repair';
    const output = await succeeding(
      tool === 'cdktf'
        ? project.cdktf(...words, '--auto-approve')
        : project.brokers(...words, ...(asks ? ['--yes'] : [])),
    );
    project.environment = environment;
    await after?.(output);
    all += output;
  }
  return all;
}

const valkey = async (...words: readonly string[]): Promise<string> =>
  (await succeeding(project.brokers('cli', own['cache'] ?? '', '--', 'valkey-cli', ...words))).trim();
const docker = async (...words: readonly string[]): Promise<readonly string[]> =>
  (await must('docker', ...words, '--quiet', `--filter=name=${FIRST}`)).split('\n');

/** Runs a command that must exit with `code`. */
async function failing(code: number, ...words: readonly string[]): Promise<string> {
  const result = await project.brokers(...words);
  expect(result.code, result.output).toBe(code);
  return result.output;
}

/** Runs a script as root in a container that has restic, the key and the page's backup folder. */
function withRestic(script: string): Promise<string> {
  const options = ['--rm', '--network=none', `--volume=${join(target, FIRST)}:/var/backups/brokers/cache`];
  const key = `--env=RESTIC_PASSWORD=${project.environment['TF_VAR_key'] ?? ''}`;
  return must(
    'docker',
    'run',
    ...options,
    key,
    buildSpecFor('page', BACKUP_SOFTWARE).name,
    'sh',
    '-ec',
    script,
  );
}

const removeHosts = (): Promise<void> => new Deployment({ prefix: 'e2e-page' } as never).remove();

beforeAll(async () => {
  await Promise.all([installed.install('.'), removeHosts()]);
  await project.init(() => program());
  await succeeding(project.cdktf('deploy', '--auto-approve'));
  await valkey('set', 'greeting', 'saved');
});

afterAll(async () => {
  await removeHosts();
  installed.remove();
  rmSync(target, { recursive: true });
});

describe('the page of the bad day', () => {
  it('prints the key, and takes a backup that restores', async () => {
    project.environment = { TF_VAR_key: (await type('Backup and restore')).trim() };
    const told = await type('Take and verify backups');
    expect(told).toContain('keys without an expiry: 1 restored, 1 recorded');
    const [, time = '', id = ''] =
      /(\S+Z) +(\w+) .* by command, of this cluster \w{8} in stack e2e-page-stack +1 keys without/.exec(
        told,
      ) ?? [];
    Object.assign(own, { '2026-12-24T18:00:00Z': time, '469d3aa9': id });
  });

  it('reads that backup with plain restic', async () => {
    const script = /```sh\n([^`]+)/.exec(sectionOf('Format'))?.[1] ?? '';
    const told = await withRestic(
      `${script.replaceAll('469d3aa9', own['469d3aa9'] ?? '')}head -c 6 dump.rdb`,
    );
    expect(told).toMatch(/reason=command[^]*"lasting keys": 1.*(?:REDIS|VALKEY)/);
  });

  it('restores the newest backup, one of a time, and a file', async () => {
    const server = `${FIRST}-1-server`;
    const login = 'REDISCLI_AUTH=$(cat /etc/brokers/secrets/inner-password) valkey-cli --user inner';
    await must('docker', 'exec', server, 'sh', '-c', `${login} --rdb /var/tmp/dump.rdb`);
    await must('docker', 'cp', `${server}:/var/tmp/dump.rdb`, project.directory);
    await valkey('set', 'greeting', 'later');
    await type('Restoring', async (output) => {
      expect(output).toMatch(/undo the restore: .* --at \w{8}\n[^]*keys without an expiry: 1 restored/);
      expect(output).not.toMatch(/disk was empty|s_down/);
      expect(await valkey('getset', 'greeting', 'later')).toBe('saved');
    });
  });

  it('does not guess after FLUSHALL, and brings the keys back by the id', async () => {
    await valkey('flushall');
    await succeeding(project.brokers('backup', 'now'));
    for (const words of [
      ['restore', FIRST, '--yes'],
      ['backup', 'verify'],
    ])
      expect(await failing(2, ...words)).toMatch(/less than half.*\n.* 1 keys without.*\n.* 0 keys without/);
    const told = await type('Data deleted by mistake');
    expect(told).toMatch(
      /before a collapse[^]*keys without an expiry: 0 now, 1 in the backup[^]*1 restored, 1 recorded, 0 before/,
    );
    expect(await valkey('get', 'greeting')).toBe('saved');
  });

  it('overwrites nothing when the safety backup is unreadable, and repairs the repository', async () => {
    await valkey('set', 'greeting', 'later');
    await valkey('set', 'other', 'key');
    const packs = 'find /var/backups/brokers/cache/data -type f';
    const before = (await withRestic(packs)).split('\n');
    await succeeding(project.brokers('backup', 'now'));
    const added = (await withRestic(packs)).split('\n').filter((pack) => !before.includes(pack));
    await withRestic(`truncate --size=100 ${added.join(' ')}`);
    expect(await failing(1, 'restore', FIRST, '--yes', '--at', own['469d3aa9'] ?? '')).toMatch(
      /cannot be read back[^]*Nothing was overwritten/,
    );
    expect(await failing(3, 'status', '--verbose')).toMatch(/repository is damaged[^]*backup repair/);
    expect(await type('Damaged backups')).toMatch(/deleted the unreadable backup[^]*backups are readable/);
    await valkey('set', 'greeting', 'saved');
    await succeeding(project.brokers('backup', 'now'));
  });

  it('brings the keys back after all hosts are lost, and goes on with the new cluster', async () => {
    await must('docker', 'rm', '--force', ...(await docker('ps', '--all')));
    await must('docker', 'volume', 'rm', ...(await docker('volume', 'ls')));
    expect(await type('All hosts')).toMatch(/of another cluster[^]*2 restored, 2 recorded, 0 before/);
    await succeeding(project.brokers('backup', 'now'));
    expect(await failing(2, 'restore', FIRST)).toMatch(/using this backup:\n.*of this cluster[^]*Add --yes/);
  });

  it('shows the backups in the status', async () => {
    expect(await type('A zone')).toContain('backups: the newest');
  });

  it('brings the keys to another region', async () => {
    await removeHosts();
    loseState(project);
    own['cache'] = SECOND;
    writeFileSync(
      join(project.directory, 'main.ts'),
      program("key: brokers.Secret.fromVariable(stack, 'key'),"),
    );
    await succeeding(project.cdktf('deploy', '--auto-approve'));
    await type('A region');
    expect(await valkey('get', 'greeting')).toBe('saved');
  });

  it('rebuilds a lost state', async () => {
    const started = (): Promise<string> =>
      must('docker', 'inspect', '--format={{.State.StartedAt}}', `${SECOND}-1-server`);
    const before = await started();
    loseState(project);
    await type('The state');
    expect(await started()).toBe(before);
  });

  it('has no other command than admit, which finds nothing on Docker', async () => {
    expect(await type('Snapshots of disks')).toContain('no data disk was rolled back');
    expect([...untyped]).toEqual([]);
  });
});
