import { Argument, Command } from 'commander';
import { TargetAccess } from '../rollout/operator/backups';
import { askAgent, GroupAgent, tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { backupLine, backupsOf } from './stored-backups';
import { verify } from './verify';
import { command, known, UsageError } from './usage';

const MORE = `  list     shows the backups of each cluster, the oldest first
  now      takes one of each cluster, and deletes those beyond keep
  verify   restores the newest into a throw-away cluster on this machine's Docker engine, and compares counts
  key      prints the key, without which no backup opens

Exit code: 0 done, 1 failed for a cluster, 2 wrong usage.`;

interface Options {
  readonly only?: string;
  readonly json?: boolean;
}

export function backupCommand(): Command {
  return command('backup', 'List the backups, take one now, verify the newest, or print their key', MORE)
    .addArgument(new Argument('[ACTION]').choices(['list', 'now', 'verify', 'key']).default('list'))
    .argument('[STACK]', 'may be left out where there is one')
    .option('--only <GROUP>', 'only this cluster')
    .option('--json', 'list as one line of JSON for each cluster')
    .action(async (action: string, name: string | undefined, { only, json = false }: Options) => {
      const project = Project.synthesise();
      const stack = project.stack(name);
      const saved = project.groups(stack).filter(({ request }) => request.backup !== undefined);
      if (saved.length === 0) throw new UsageError(`stack ${stack.name} has no Backup: add one, and deploy`);
      if (only !== undefined)
        known(
          'saved cluster',
          only,
          saved.map(({ request }) => request.name),
        );
      const agents = saved.filter(({ request }) => request.name === (only ?? request.name));
      if (action === 'key') return printKeys(agents);
      // One cluster that fails must not cost the others their backup.
      for (const agent of agents) {
        const code = await act(action, agent, json).catch((error: unknown) => {
          console.error((error as Error).message);
          return 1;
        });
        if (code !== 0) process.exitCode = code;
      }
    });
}

/** Resolves to an exit code. */
async function act(action: string, agent: GroupAgent, json: boolean): Promise<number> {
  if (action === 'now') return tellAgent(agent, { command: 'backup' });
  if (action === 'verify') return verify(agent);
  const { name: group } = agent.request;
  const backups = await backupsOf(agent, group);
  const head = `${group}: ${backups.length} ${backups.length === 1 ? 'backup' : 'backups'}`;
  console.log(json ? JSON.stringify({ group, backups }) : [head, ...backups.map(backupLine)].join('\n  '));
  return 0;
}

/** Prints one key alone, so that it can go into a file. */
async function printKeys(agents: readonly GroupAgent[]): Promise<void> {
  const told = await Promise.all(agents.map((agent) => askAgent(agent, { command: 'backup-access' })));
  const keys = (told as TargetAccess[]).map(({ key }) => key);
  if (new Set(keys).size > 1) throw new UsageError('the clusters have several keys: name one with --only');
  console.log(keys[0]);
}
