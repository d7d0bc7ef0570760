import { Argument, Command } from 'commander';
import { GroupAgent, runAgent } from '../../rollout/stack/stack-agents';
import { chooseGroup } from '../project/name-choice';
import { Project } from '../project/project';
import { command, UsageError, withChoices } from '../usage';
import { printKey } from './backup-key';
import { BackupSelector } from './backup-time';
import { deleteBackups, repairBackups } from './backup-upkeep';
import { atOption } from './chosen-backup';
import { backupLines, backupsOf } from './stored-backups';
import { verify } from './verify';

const MORE = `Actions:
  list     show each cluster's backups, oldest first: UTC time, id, size, age, origin, counts
  now      back up each cluster, and delete the backups beyond "keep"
  verify   restore a backup into a temporary cluster on the local Docker engine; compare counts
  repair   remove damaged data, take a backup, and delete the backups that remain unreadable
  delete   delete the backups that --id names
  key      print the key, without which no backup can be read, and how to confirm a copy

verify reads the key and credentials from a running host, and writes nothing to the target. It
fails for a backup that contains no more than an empty cluster. Its cluster has your memory
limits and the settings that the data needs, such as databases and jute.maxbuffer. It runs
this package's images without community plugins; BROKERS_MIRRORS chooses their mirrors. It
neither starts nor counts shovels and federation links, which would consume real messages.
Valkey needs memory for three times its data, and keys that have expired since the backup
count as restored. If clients were writing during the backup, each count may be lower by 10%
plus 10, but by no more than half. From a folder on your own servers, verify reads up to
2 GiB, and from one on ECS up to 2 MiB.

repair also deletes unreadable backups of other clusters in the repository. restic cannot
delete a damaged file in "snapshots", so repair names it for you to delete. If damage remains,
move the repository aside and repair again.

key asks the hosts, or reads the state if none responds. If the state has a key that the code
does not use, it prints that one.

Exit code: 0 done, 1 failed for a cluster, 2 wrong usage or several backups match.`;

interface Options {
  readonly only?: string;
  readonly json?: boolean;
  readonly at?: BackupSelector;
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
    .argument('[STACK]', 'optional if the app has only one stack')
    .option('--only <GROUP>', 'act on this cluster only')
    .option('--json', 'list as one line of JSON for each cluster')
    .addOption(atOption())
    .option('--id <ID...>', 'the backups to delete')
    .option('-y, --yes', 'do not ask before repair and delete')
    .action(async (action: string, name: string | undefined, options: Options) => {
      const { only, at, id } = options;
      if (at !== undefined && action !== 'verify')
        throw new UsageError(`--at works only with verify, not with ${action}.`);
      if ((id !== undefined) !== (action === 'delete'))
        throw new UsageError('delete needs --id, and --id works only with delete.');
      const project = action === 'list' ? Project.forReading() : Project.synthesise();
      const stack = project.stack(name);
      if (action === 'key') return printKey(stack, only);
      const saved = project.groups(stack).filter(({ request }) => request.backup !== undefined);
      if (saved.length === 0)
        throw new UsageError(`Stack ${stack.name} has no Backup. Add one (backup in YAML), and deploy.`);
      const agents = only === undefined ? saved : [chooseGroup('backed-up cluster', only, saved)];
      if (agents.length > 1 && (id !== undefined || (typeof at === 'object' && 'id' in at)))
        throw new UsageError('A backup id belongs to one cluster. Name that cluster with --only.');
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
  if (action === 'now') return runAgent(agent, { command: 'backup' });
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
