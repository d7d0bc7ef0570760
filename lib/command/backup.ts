import { Argument, Command } from 'commander';
import { GroupAgent, tellAgent } from '../rollout/status/stack-agents';
import { printKey } from './backup-key';
import { At } from './backup-time';
import { deleteBackups, repairBackups } from './backup-upkeep';
import { atOption } from './chosen-backup';
import { Project } from './project';
import { backupLines, backupsOf } from './stored-backups';
import { verify } from './verify';
import { command, known, UsageError, withChoices } from './usage';

const MORE = `  list     shows the backups of each cluster, the oldest first, with times in UTC
  now      takes one of each cluster, and deletes those beyond keep
  verify   restores what restore would take into a throw-away cluster on this machine, and compares counts
  repair   removes damaged data from the repository, and deletes the backups that stay unreadable
  delete   deletes the backups that --id names
  key      prints the key, without which no backup opens

Exit code: 0 done, 1 failed for a cluster, 2 wrong usage or several backups fit.`;

interface Options {
  readonly only?: string;
  readonly json?: boolean;
  readonly at?: At;
  readonly id?: readonly string[];
  readonly yes?: boolean;
}

export function backupCommand(): Command {
  return command('backup', 'List, take, verify, repair or delete backups, or print their key', MORE)
    .addArgument(
      withChoices(new Argument('[ACTION]'), ['list', 'now', 'verify', 'repair', 'delete', 'key']).default(
        'list',
      ),
    )
    .argument('[STACK]', 'may be left out where there is one')
    .option('--only <GROUP>', 'only this cluster')
    .option('--json', 'list as one line of JSON for each cluster')
    .addOption(atOption())
    .option('--id <ID...>', 'the backups to delete')
    .option('-y, --yes', 'do not ask before repair and delete')
    .action(async (action: string, name: string | undefined, options: Options) => {
      const { only, at, id } = options;
      if (at !== undefined && action !== 'verify')
        throw new UsageError(`--at is for verify, not for ${action}`);
      if ((id !== undefined) !== (action === 'delete')) throw new UsageError('delete and --id go together');
      const project = action === 'list' ? Project.forReading() : Project.synthesise();
      const stack = project.stack(name);
      if (action === 'key') return printKey(stack, only);
      const saved = project.groups(stack).filter(({ request }) => request.backup !== undefined);
      if (saved.length === 0) throw new UsageError(`stack ${stack.name} has no Backup: add one, and deploy`);
      if (only !== undefined)
        known(
          'saved cluster',
          only,
          saved.map(({ request }) => request.name),
        );
      const agents = saved.filter(({ request }) => request.name === (only ?? request.name));
      if (agents.length > 1 && (id !== undefined || (typeof at === 'object' && 'id' in at)))
        throw new UsageError('an id belongs to one cluster: name it with --only');
      // One cluster that fails must not cost the others their backup.
      for (const agent of agents) {
        const code = await act(action, agent, options).catch((error: unknown) => {
          console.error((error as Error).message);
          return error instanceof UsageError ? 2 : 1;
        });
        if (code !== 0) process.exitCode = code;
      }
    });
}

/** Resolves to an exit code. */
async function act(
  action: string,
  agent: GroupAgent,
  { json = false, at, id = [], yes = false }: Options,
): Promise<number> {
  if (action === 'now') return tellAgent(agent, { command: 'backup' });
  if (action === 'verify') return verify(agent, at);
  if (action === 'repair') return repairBackups(agent, yes);
  if (action === 'delete') return deleteBackups(agent, id, yes);
  const { name: group } = agent.request;
  const backups = await backupsOf(agent, group);
  const head = `${group}: ${backups.length} ${backups.length === 1 ? 'backup' : 'backups'}`;
  console.log(
    json
      ? JSON.stringify({ group, backups })
      : [head, ...backupLines(backups, Date.now() / 1000)].join('\n  '),
  );
  return 0;
}
