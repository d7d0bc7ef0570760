import { Command, InvalidArgumentError, Option } from 'commander';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { omitUndefined } from '../../core/model/options/options';
import { RestoreFlag } from '../../core/model/product/backup';
import { BackupRecord } from '../../rollout/operator/backup/backups';
import { Counts, StoredBackup } from '../../rollout/operator/backup/stored-backup';
import { PreviewOperation } from '../../rollout/operator/operation';
import { askAgent, GroupAgent, runAgent } from '../../rollout/stack/stack-agents';
import { confirm } from '../confirm';
import { Project } from '../project/project';
import { command, UsageError } from '../usage';
import { Comparison, comparisonLines, labelOf, shortfalls } from './backup-counts';
import { BackupSelector } from './backup-time';
import { atOption, chosenBackup } from './chosen-backup';
import { takePasswords } from './saved-passwords';
import { timeOf } from './stored-backups';

const MORE = `Stop the clients first, because what they write during a restore is in no backup. The command
checks the backup, lists what will change, and asks for confirmation. It then takes a safety
backup, restores, and compares the counts. Run it again if it is interrupted: Valkey and
ZooKeeper stay stopped until you do.

Without --at it uses the newest backup that is not a safety backup. It lists the candidates
instead if there are backups of several clusters, if a count fell by more than half, or if the
last restore used another backup. A time such as "2026-12-24 18:00", 2026-12-24 or 8:00 means
the end of that minute or day; its zone may be UTC or an offset such as +0800. "latest" skips
safety backups, and backups dated in the future are ignored.
After restoring another cluster's backup, you must choose until this cluster has taken its own.

The preview lists up to 25 entries of each kind, and the saved settings that are not restored,
with the reason. In existing objects, a restore sets the following unless the code declares it:
  Kafka topic, recreated since the backup   its configs; while it is empty, also its partitions
                                            and retention
  other Kafka topic                         nothing, except its configs in an undo
  RocketMQ topic that never had a message   its queues, permission and type; the number of read
                                            queues is never lowered
  RocketMQ consumer group without offsets   its settings; in an undo, those of any group
  declared RabbitMQ user                    its limits
  declared RabbitMQ vhost                   its description, tags and default queue type

The code owns the retention and cleanup policy of a declared Kafka topic, and all its configs
if it has "config". An undo changes no config if that could delete messages. A missing Kafka
topic gets its saved number of replicas, at most one per broker; from the backup of a single
broker, it gets the cluster's default. An offset whose messages are gone is set to the
beginning, so that consumers skip nothing. ZooKeeper deletes the ephemeral znodes of the
expired sessions before it accepts a client.

A count is also too low if the code now declares less than the backup contains. Valkey and
ZooKeeper need all their hosts. Valkey rejects a dump whose server used more than twice
maxmemory, or more than 105% of it if maxmemory-policy evicts keys. Kafka groups that have
members keep their offsets.

For --from, copy ZooKeeper's logs from dataLogDir into the data folder. RabbitMQ definitions
must be those of a whole broker. The limit is 2 GiB. On ECS the file goes through OSS, and
needs three times its size in /run, which is in memory. The cluster must have backups
configured, even for a file.

Passwords after restoring another cluster's backup:
  generated, of a declared user         restored by the next deploy
  from a variable, a file or KMS        the value that you supply
  derived from your own secret          new, unless you supply that secret again
  of a user created by hand             kept by RabbitMQ and RocketMQ; lost in Kafka and Valkey
  inter-node secret or Erlang cookie    new; no client needs it

Exit code: 0 restored, 1 failed or a count is too low, 2 wrong usage or several backups match.`;

interface Options {
  readonly at?: BackupSelector;
  readonly from?: string;
  readonly of?: string;
  readonly yes?: boolean;
  readonly withoutSaving?: boolean;
  readonly withoutLogs?: boolean;
  readonly newPasswords?: boolean;
  readonly savedOffsets?: boolean;
  /** Is false with `--no-offsets`. */
  readonly offsets: boolean;
}

/** A source of a restore, and its name for people. */
interface TitledRestoreSource extends Pick<PreviewOperation, 'source'> {
  readonly title: string;
  /** Both are absent for a file. */
  readonly chosen?: StoredBackup;
  readonly record?: BackupRecord;
}

export function restoreCommand(): Command {
  return command('restore', 'Restore a backup into a cluster', MORE)
    .usage('[STACK] GROUP [options]')
    .argument('<arguments...>')
    .addOption(atOption())
    .option('--of <NAME>', 'restore a backup of the cluster with this name', groupName)
    .addOption(
      new Option(
        '--from <PATH>',
        'restore a dump.rdb, a ZooKeeper data folder, or a RabbitMQ definitions file',
      ).conflicts(['at', 'of']),
    )
    .option('--without-saving', 'skip the safety backup, and lose the current data')
    .option('--new-passwords', "keep this cluster's passwords, instead of those in another cluster's backup")
    .option('--saved-offsets', 'restore offsets exactly, even if consumers then skip messages')
    .addOption(
      new Option('--no-offsets', 'do not change the offsets of consumer groups').conflicts('savedOffsets'),
    )
    .option('--without-logs', 'accept a ZooKeeper snapshot without transaction logs; later writes are lost')
    .option('-y, --yes', 'do not ask for confirmation')
    .action(async (args: string[], options: Options) => {
      process.exitCode = await restore(Project.synthesise().choose(args, 'group').agent, options);
    });
}

/** Resolves to an exit code. */
async function restore(agent: GroupAgent, options: Options): Promise<number> {
  const { name, stack, backup } = agent.request;
  if (backup === undefined)
    throw new UsageError(`${name} is not backed up. Add it to a Backup (backup in YAML), and deploy.`);
  const { source, title, chosen, record } = await sourceOf(agent, backup.product, options);
  const isUndo = chosen?.isOwn === true && chosen.reason === 'restore';
  const flags = flagsOf(options, isUndo);
  console.log(`${name}: checking the backup`);
  const preview = await askAgent(agent, { command: 'restore-preview', source, flags });
  for (const line of [...currentLines(preview.counts, record?.counts), ...preview.lines])
    console.log(`  ${line}`);

  const savesFirst = options.withoutSaving !== true;
  const takesPasswords = chosen !== undefined && !chosen.isOfThisState && !options.newPasswords;
  const warning = [
    `This restores ${title} into ${name} in ${stack}. ${backup.overwrites}`,
    ...(takesPasswords ? ['Declared users get the generated passwords that they had then.'] : []),
    ...(isUndo ? ['Declared users keep their current passwords.'] : []),
    savesFirst ? 'A safety backup is taken first.' : 'NO safety backup is taken.',
  ].join(' ');
  if (options.yes === true) console.log(warning);
  else await confirmOrCancel(agent, warning);

  const isOfOther = chosen !== undefined && !chosen.isOwn && (options.of ?? name) === name;
  const more = {
    savesFirst,
    digest: preview.digest,
    ...omitUndefined({ continues: isOfOther ? chosen.cluster : undefined }),
  };
  const code = await runAgent(agent, { command: 'restore', source, flags, ...more });
  if (code !== 0) return code;
  try {
    const after = await askAgent(agent, { command: 'restore-count' });
    return report(name, { ...record, before: preview.counts, after, flags });
  } finally {
    if (takesPasswords && 'id' in source) await takePasswords(agent, source);
  }
}

function flagsOf({ savedOffsets, offsets, withoutLogs }: Options, isUndo: boolean): readonly RestoreFlag[] {
  const given = [
    ['saved-offsets', savedOffsets],
    ['no-offsets', !offsets],
    ['without-logs', withoutLogs],
    ['undo', isUndo],
  ] as const;
  return given.flatMap(([flag, isSet]) => (isSet === true ? [flag] : []));
}

function currentLines(present: Counts = {}, recorded: Counts = {}): readonly string[] {
  return Object.entries(present).map(
    ([what, count]) =>
      `${labelOf(what)}: ${count} now${what in recorded ? `, ${recorded[what]} in the backup` : ''}`,
  );
}

async function confirmOrCancel(agent: GroupAgent, warning: string): Promise<void> {
  try {
    await confirm(warning, agent.request.name, 'nothing was restored');
  } catch (error) {
    await runAgent(agent, { command: 'restore-cancel' });
    throw error;
  }
}

/** Returns an exit code. */
function report(name: string, comparison: Comparison): number {
  for (const line of comparisonLines(comparison)) console.log(line);
  const missing = shortfalls(comparison);
  if (missing.length === 0) console.log(`${name}: restore complete`);
  else
    console.error(
      `${name}: the restore finished, but the cluster has less than the backup: ${missing.join(', ')}`,
    );
  return Math.min(missing.length, 1);
}

async function sourceOf(
  agent: GroupAgent,
  product: string,
  { at, from, of }: Options,
): Promise<TitledRestoreSource> {
  if (from !== undefined) {
    if (!existsSync(from)) throw new UsageError(`There is no file or folder ${from}.`);
    return { source: { path: resolve(from) }, title: from };
  }
  const group = of ?? agent.request.name;
  const { chosen, record } = await chosenBackup(agent, { group, product, at });
  const title = `the backup of ${group} from ${timeOf(chosen)}`;
  return { source: { group, id: chosen.id }, title, chosen, record };
}

function groupName(text: string): string {
  if (/^[a-z0-9][a-z0-9-]*$/i.test(text)) return text;
  throw new InvalidArgumentError('Expected a cluster name made of letters, digits and hyphens.');
}
