/** Proves that a backup restores, in a cluster that lives for this command only. */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KEEPER } from '../core/model/backup';
import { STACK_LABEL } from '../docker/agent/labels';
import { DockerCommand } from '../rollout/agent/docker-command';
import { BackupRecord, Counts, TargetAccess } from '../rollout/operator/backups';
import { StackTurn } from '../rollout/operator/turn';
import { askAgent, GroupAgent, groupAgents, tellAgent } from '../rollout/status/stack-agents';
import { assertReadable, backupsOf, timeOf } from './stored-backups';
import { Terraform } from './terraform';

/** The share of the counted things that must come back where clients were writing during the backup. */
const BUSY_SHARE = 0.9;
/** So many more may be missing then, since small numbers jump. */
const BUSY_SLACK = 10;

/**
 * Restores the newest backup of a group on this machine's engine, and compares. Resolves to an exit code.
 * @throws Error when there is no backup, and when the throw-away cluster cannot be deployed
 */
export async function verify(agent: GroupAgent): Promise<number> {
  const { name: group, stack, hosts, backup } = agent.request;
  const newest = (await backupsOf(agent, group)).at(-1);
  if (newest === undefined || backup === undefined)
    throw new Error(`${group} has no backup yet: npx cdktf-brokers backup now ${stack}`);
  assertReadable(newest, backup.product);
  const source = { group, id: newest.id };
  const record = (await askAgent(agent, { command: 'backup-record', ...source, names: [] })) as BackupRecord;
  const access = (await askAgent(agent, { command: 'backup-access' })) as TargetAccess;
  const keeper = hosts.flatMap(({ services }) => services).find(({ name }) => name === KEEPER);
  const name = `verify-${createHash('sha256').update(`${stack} ${group}`).digest('hex').slice(0, 8)}`;
  const title = `${group}: the backup of ${timeOf(newest)}`;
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
      if ((await tellAgent(each, { command: 'restore', source, savesFirst: false, flags: ['trial'] })) !== 0)
        return;
      const counts = (await askAgent(each, { command: 'count' })) as Counts;
      for (const [what, count] of Object.entries(record.counts ?? {}))
        console.log(`  ${what}: ${counts[what] ?? 0} restored, ${count} recorded`);
      missing = shortfalls(record, counts);
    }
  });
  if (missing.length === 0) console.log(`${title} restores`);
  else console.error(`${title} is NOT verified: ${missing.join(', ')}`);
  return Math.min(missing.length, 1);
}

/** Says what a restored cluster lacks. It may have more than was counted, such as its own users. */
export function shortfalls({ counts, wasBusy }: BackupRecord, restored: Counts): readonly string[] {
  if (counts === undefined) return ['nothing was recorded with it'];
  return Object.entries(counts).flatMap(([what, count]) => {
    const has = restored[what] ?? 0;
    return has >= (wasBusy === true ? count * BUSY_SHARE - BUSY_SLACK : count)
      ? []
      : `${count - has} of ${count} ${what} are missing`;
  });
}

/** Removes all of the stack `name` after `work`, and before it what a killed run has left. */
async function asThrowAway(name: string, work: (folder: string) => Promise<void>): Promise<void> {
  await new StackTurn([name]).alone('backup-verify', async () => {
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
