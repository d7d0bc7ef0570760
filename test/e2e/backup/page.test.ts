// Types the commands of docs/backup.md in a folder that has only the installed package.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../../scripts/command';
import { ROOT } from '../../../scripts/load';
import { EmptyProject } from '../../package/empty-project';
import { Deployment } from '../support/deployment';
import { FirstProject, succeeding } from '../support/first-project';
import { loseState, Saved } from './saved';

const PAGE = readFileSync(join(ROOT, 'docs/backup.md'), 'utf8');
const [FIRST, SECOND] = ['e2e-page-first', 'e2e-page-second'];

const installed = new EmptyProject([]);
const project = new FirstProject(installed, 'valkey');
const target = Saved.folder();
const untyped = new Set(PAGE.split(/^#+ /m).filter((section) => section.includes('```sh')));
/** Has the words that take the place of the page's. */
const own: Record<string, string> = { cache: FIRST, orders: SECOND, 'old-cache': FIRST };

/** Returns the page's program with the names of this test, and with more options of its `Backup`. */
function program(options = ''): string {
  return (/```ts\n([^`]+)/.exec(PAGE)?.[1] ?? '')
    .replace("'local'", "'e2e-page-stack'")
    .replace("'cache'", `'${own['cache']}'`)
    .replace('/var/backups/brokers', target)
    .replace('keep: 28,', `$&${options}`);
}

/** Types the commands of a section. Calls `after` with the output of each. */
async function type(heading: string, after?: (output: string) => Promise<void>): Promise<string> {
  const section = [...untyped].find((each) => each.startsWith(`${heading}\n`)) ?? '';
  expect(untyped.delete(section)).toBe(true);
  let all = '';
  for (const [, tool, line = ''] of section.matchAll(/^npx (cdktf-brokers|cdktf) (.+)/gm)) {
    const words = line.split(' ').map((word) => own[word] ?? word);
    const output = await succeeding(
      tool === 'cdktf'
        ? project.cdktf(...words, '--auto-approve')
        : project.brokers(...words, ...(words[0] === 'restore' ? ['--yes'] : [])),
    );
    await after?.(output);
    all += output;
  }
  return all;
}

const valkey = async (...words: readonly string[]): Promise<string> =>
  (await succeeding(project.brokers('cli', own['cache'] ?? '', '--', 'valkey-cli', ...words))).trim();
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
  it('tells the key, and takes a backup that restores', async () => {
    project.environment = { TF_VAR_key: (await type('Backups and the bad day')).trim() };
    const told = await type('Taking');
    expect(told).toContain('lasting keys: 1 restored, 1 recorded');
    own['2026-12-24T18:00:00Z'] = /(\S+Z) .* by command/.exec(told)?.[1] ?? '';
  });

  it('restores the newest backup, one of a time, and a file', async () => {
    const server = `${FIRST}-1-server`;
    const login = 'REDISCLI_AUTH=$(cat /etc/brokers/secrets/inner-password) valkey-cli --user inner';
    await must('docker', 'exec', server, 'sh', '-c', `${login} --rdb /var/tmp/dump.rdb`);
    await must('docker', 'cp', `${server}:/var/tmp/dump.rdb`, project.directory);
    await valkey('set', 'greeting', 'later');
    await type('Restoring', async () => {
      expect(await valkey('getset', 'greeting', 'later')).toBe('saved');
    });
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

  it('makes a lost state anew', async () => {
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
