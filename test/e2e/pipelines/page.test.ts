// Runs the scripts of docs/pipelines.md, each in a fresh clone with an empty home folder.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CommandResult, must, run } from '../../../scripts/command';
import { ROOT } from '../../../scripts/load';
import { EmptyProject } from '../../package/empty-project';
import { Deployment } from '../support/deployment';
import { FirstProject, succeeding } from '../support/first-project';
import { startBackend } from './backend';

const PAGE = readFileSync(join(ROOT, 'docs/pipelines.md'), 'utf8');
const [MIGRATE = '', PLAN = '', APPLY = '', NIGHTLY = '', UNLOCK = ''] =
  PAGE.match(/(?<=```sh\n)[^`]+/g) ?? [];
const PREFIX = 'e2e-pipeline';
const CLUSTER = `${PREFIX}-mq`;

const installed = new EmptyProject([]);
const project = new FirstProject(installed, 'rabbitmq');
const backend = startBackend();
const removeHosts = (): Promise<void> => new Deployment({ prefix: PREFIX } as never).remove();

/** Returns the page's program with this test's names, and additional options for its cluster. */
function renderProgram(options = ''): string {
  return (/```ts\n([^]+?)```/.exec(PAGE)?.[1] ?? '')
    .replace(/https:[^']+/, `http://127.0.0.1:${(backend.address() as AddressInfo).port}/state`)
    .replace(/subnet: '[^']+'/, `subnet: '172.26.183.0/24', networkName: '${PREFIX}-network'`)
    .replace("'mq', {", `'${CLUSTER}', { ${options}`);
}

/** Copies the project's files and the saved plan. The packages are in the parent folder. */
function createClone(variables = {}): { cwd: string; env: NodeJS.ProcessEnv } {
  const cwd = mkdtempSync(join(installed.directory, 'job-'));
  for (const name of ['main.mts', 'cdktf.json', 'plan'].filter((each) =>
    existsSync(join(project.directory, each)),
  ))
    cpSync(join(project.directory, name), join(cwd, name), { recursive: true });
  const HOME = mkdtempSync(join(installed.directory, 'home-'));
  return { cwd, env: { ...process.env, CI: '1', npm_config_update_notifier: 'false', HOME, ...variables } };
}

async function runJob(script: string, variables = {}): Promise<CommandResult> {
  const clone = createClone(variables);
  const result = await run('sh', ['-ec', script], clone);
  if (script === PLAN && result.code === 0)
    cpSync(join(clone.cwd, 'plan'), join(project.directory, 'plan'), { recursive: true });
  return result;
}

beforeAll(async () => {
  await Promise.all([installed.install('.'), removeHosts()]);
  await project.init(() => renderProgram().replace(/new HttpBackend[^;]+;/, ''));
  expect(await succeeding(project.cdktf('deploy', '--auto-approve'))).not.toContain('Check block');
});

afterAll(async () => {
  await removeHosts();
  backend.close();
  installed.remove();
});

describe('the page on pipelines', () => {
  it('moves a local state to a backend', async () => {
    writeFileSync(join(project.directory, 'main.mts'), renderProgram());
    await succeeding(run('sh', ['-ec', MIGRATE], { ...createClone(), cwd: project.directory }));
    expect(await succeeding(runJob(NIGHTLY))).toContain('No changes.');
  });

  it('finds drift at night, and reverts it with a saved plan', async () => {
    await must('docker', 'exec', `${CLUSTER}-1`, 'rabbitmqctl', 'delete_queue', 'orders');
    await must('docker', 'stop', `${CLUSTER}-3`);
    const { code, output } = await runJob(NIGHTLY);
    expect(code, output).toBe(2);
    expect(await succeeding(runJob(PLAN))).toMatch(
      /-3: service rabbitmq is stopped\s+queue orders in vhost \/ is missing/,
    );
    await succeeding(runJob(APPLY));
    expect(await succeeding(runJob(NIGHTLY))).not.toContain('Check block');
  });

  it('resumes a job that was killed during a restart', async () => {
    writeFileSync(join(project.directory, 'main.mts'), renderProgram('settings: { channel_max: 99 },'));
    expect(await succeeding(runJob(PLAN))).not.toContain('Check block');
    const job = spawn('sh', ['-ec', APPLY], { ...createClone(), detached: true });
    job.stdout.on('data', (chunk) => {
      if (String(chunk).includes(': restarting') && job.pid !== undefined) process.kill(-job.pid, 'SIGKILL');
    });
    expect(await once(job, 'exit')).toEqual([null, 'SIGKILL']);
    const { output } = await runJob(PLAN.replace('10m', '0s'));
    const [, LOCK_ID] = /ID=([\w-]+)/.exec(output) ?? [];
    expect(LOCK_ID, output).toHaveLength(36);
    await succeeding(runJob(UNLOCK, { LOCK_ID }));
    expect(await succeeding(runJob(PLAN))).toContain('the last roll-out has not finished');
    await succeeding(runJob(APPLY));
    expect(await succeeding(runJob(NIGHTLY))).toContain('No changes.');
  });
});
