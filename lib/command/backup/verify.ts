/** Proves that a backup can be restored, in a cluster that exists only while this command runs. */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BACKUP_SIDECAR } from '../../core/model/product/backup';
import { Terraform } from '../../core/terraform/cli/terraform';
import { engineLock } from '../../docker/agent/engine-lock';
import { STACK_LABEL } from '../../docker/agent/labels';
import { DockerCommand } from '../../rollout/agent/engine/docker-command';
import { askAgent, GroupAgent, groupAgents, runAgent } from '../../rollout/stack/stack-agents';
import { applyWithProgress } from '../apply/apply';
import { comparisonLines, whyUnverified } from './backup-counts';
import { BackupSelector } from './backup-time';
import { chosenBackup } from './chosen-backup';
import { timeOf } from './stored-backups';
import { reachableRepositories } from './verify-endpoint';

/**
 * Restores the backup that `restore` would use on the local Docker engine, and compares the counts. Resolves
 * to an exit code.
 * @throws Error when no backup or several match, and when the temporary cluster cannot be deployed
 */
export async function verify(agent: GroupAgent, at: BackupSelector | undefined): Promise<number> {
  const { name: group, stack, hosts, backup } = agent.request;
  if (backup === undefined)
    throw new Error(`${group} is not backed up. Add it to a Backup (backup in YAML), and deploy.`);
  const { chosen, record } = await chosenBackup(agent, { group, product: backup.product, at });
  const ofMachines = await askAgent(agent, { command: 'backup-access' });
  const access = {
    ...ofMachines,
    repositories: await reachableRepositories(ofMachines.repositories, process.env),
  };
  const sidecar = hosts.flatMap(({ services }) => services).find(({ name }) => name === BACKUP_SIDECAR);
  const name = `verify-${createHash('sha256').update(`${stack} ${group}`).digest('hex').slice(0, 8)}`;
  const title = `${group}: the backup from ${timeOf(chosen)}`;
  let missing: readonly string[] = ['its restore failed'];
  await withTemporaryStack(name, async (folder) => {
    console.log(`${title} is being restored into the temporary cluster ${name}`);
    // The temporary cluster cannot read a folder of the machines.
    const path = join(folder, 'backup');
    const isCopied = await askAgent(agent, { command: 'backup-download', id: chosen.id, path }).catch(
      (error: unknown) => {
        throw new Error(`${title} is NOT verified: ${(error as Error).message}`);
      },
    );
    const request = { source: isCopied ? { path } : { group, id: chosen.id }, flags: ['trial'] } as const;
    const { synthesiseVerification } = await import('./verification-stack.js');
    const isLocal = 'network' in agent.request;
    const temporary = synthesiseVerification(folder, {
      name,
      backup,
      access,
      isLocal,
      folders: sidecar?.settings.volumes ?? {},
    });
    const terraform = await Terraform.initialise(temporary.directory, temporary.variables);
    await applyWithProgress(
      terraform,
      ['-auto-approve'],
      `${title} is NOT verified: the temporary cluster did not start.`,
    );
    for (const each of groupAgents(temporary.directory)) {
      const preview = askAgent(each, { command: 'restore-preview', ...request });
      const { digest, counts: before } = await preview.catch((error: unknown) => {
        throw new Error(`${title} is NOT verified: ${(error as Error).message}`);
      });
      if ((await runAgent(each, { command: 'restore', ...request, digest, savesFirst: false })) !== 0) return;
      const after = await askAgent(each, { command: 'restore-count' });
      for (const line of comparisonLines({ ...record, before, after })) console.log(line);
      missing = whyUnverified({ ...record, before, after });
    }
  });
  if (missing.length === 0) console.log(`${title} is verified`);
  else console.error(`${title} is NOT verified: ${missing.join(', ')}`);
  return Math.min(missing.length, 1);
}

/** Removes all of the stack `name` after `work`, and before it what a killed run has left. */
async function withTemporaryStack(name: string, work: (folder: string) => Promise<void>): Promise<void> {
  await engineLock(new DockerCommand(), name).hold({ command: 'backup verify' }, async () => {
    await sweep(name);
    const folder = mkdtempSync(join(tmpdir(), 'brokers-verify-'));
    // Ctrl-C ends the child processes, and this one cleans up after them.
    const stay = (): void => undefined;
    process.on('SIGINT', stay);
    try {
      await work(folder);
    } finally {
      rmSync(folder, { recursive: true, force: true });
      await sweep(name);
      process.off('SIGINT', stay);
    }
  });
}

async function sweep(stack: string): Promise<void> {
  const engine = new DockerCommand();
  for (const [kind = '', ...options] of [['container', '--all'], ['network'], ['volume']]) {
    const listing = [kind, 'ls', ...options, '--quiet', `--filter=label=${STACK_LABEL}=${stack}`];
    const ids = (await engine.require(listing, 'the Docker engine does not answer'))
      .split('\n')
      .filter(Boolean);
    const forcing = kind === 'container' ? ['--force', '--volumes'] : [];
    if (ids.length > 0)
      await engine.require([kind, 'rm', ...forcing, ...ids], `Cannot remove a ${kind} of ${stack}`);
  }
}
