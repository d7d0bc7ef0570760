/** Proves that a backup restores, in a cluster that lives for this command only. */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KEEPER } from '../core/model/backup';
import { engineLock } from '../docker/agent/engine-lock';
import { STACK_LABEL } from '../docker/agent/labels';
import { DockerCommand } from '../rollout/agent/docker-command';
import { Counts, TargetAccess } from '../rollout/operator/backups';
import { Preview } from '../rollout/operator/restore';
import { askAgent, GroupAgent, groupAgents, tellAgent } from '../rollout/status/stack-agents';
import { comparisonLines, whyUnverified } from './backup-counts';
import { At } from './backup-time';
import { chosenBackup } from './chosen-backup';
import { timeOf } from './stored-backups';
import { Terraform } from './terraform';
import { reachableRepositories } from './verify-endpoint';

/**
 * Restores on this machine's engine what `restore` would take, and compares. Resolves to an exit code.
 * @throws Error when no backup or several fit, and when the throw-away cluster cannot be deployed
 */
export async function verify(agent: GroupAgent, at: At | undefined): Promise<number> {
  const { name: group, stack, hosts, backup } = agent.request;
  if (backup === undefined) throw new Error(`${group} is in no Backup: add it to one, and deploy`);
  const { chosen, record } = await chosenBackup(agent, { group, product: backup.product, at });
  const request = { source: { group, id: chosen.id }, flags: ['trial'] } as const;
  const ofMachines = (await askAgent(agent, { command: 'backup-access' })) as TargetAccess;
  const access = {
    ...ofMachines,
    repositories: await reachableRepositories(ofMachines.repositories, process.env),
  };
  const keeper = hosts.flatMap(({ services }) => services).find(({ name }) => name === KEEPER);
  const name = `verify-${createHash('sha256').update(`${stack} ${group}`).digest('hex').slice(0, 8)}`;
  const title = `${group}: the backup of ${timeOf(chosen)}`;
  let missing: readonly string[] = ['its restore has failed'];
  await asThrowAway(name, async (folder) => {
    console.log(`${title} goes into the throw-away cluster ${name}`);
    const { synthesiseTrial } = await import('./trial-stack.js');
    const isLocal = 'network' in agent.request;
    const trial = synthesiseTrial(folder, {
      name,
      backup,
      access,
      isLocal,
      folders: keeper?.settings.volumes ?? {},
    });
    await (await Terraform.initialised(trial.directory, trial.variables)).run(['apply', '-auto-approve']);
    for (const each of groupAgents(trial.directory)) {
      const preview = askAgent(each, { command: 'restore-preview', ...request }) as Promise<Preview>;
      const { digest, counts: before } = await preview.catch((error: unknown) => {
        throw new Error(`${title} is NOT verified: ${(error as Error).message}`);
      });
      if ((await tellAgent(each, { command: 'restore', ...request, digest, savesFirst: false })) !== 0)
        return;
      const after = (await askAgent(each, { command: 'restore-count' })) as Counts;
      for (const line of comparisonLines({ ...record, before, after })) console.log(line);
      missing = whyUnverified({ ...record, before, after });
    }
  });
  if (missing.length === 0) console.log(`${title} restores`);
  else console.error(`${title} is NOT verified: ${missing.join(', ')}`);
  return Math.min(missing.length, 1);
}

/** Removes all of the stack `name` after `work`, and before it what a killed run has left. */
async function asThrowAway(name: string, work: (folder: string) => Promise<void>): Promise<void> {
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
    if (ids.length > 0) await engine.require([kind, 'rm', ...forcing, ...ids], `a ${kind} of ${stack} stays`);
  }
}
