import { Command, InvalidArgumentError, Option } from 'commander';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { RestoreFlag } from '../core/model/backup';
import { defined } from '../core/model/options';
import { BackupRecord, Counts, StoredBackup } from '../rollout/operator/backups';
import { PreviewOperation } from '../rollout/operator/operation';
import { Preview } from '../rollout/operator/restore';
import { askAgent, GroupAgent, tellAgent } from '../rollout/status/stack-agents';
import { Comparison, comparisonLines, shortfalls } from './backup-counts';
import { At } from './backup-time';
import { atOption, chosenBackup } from './chosen-backup';
import { confirm } from './confirm';
import { Project } from './project';
import { takePasswords } from './saved-passwords';
import { clusterOf, timeOf } from './stored-backups';
import { command, UsageError } from './usage';

const MORE = `Checks the backup, says what it will change, and asks. Saves the present state first, and reads it back.
Compares the counts at the end. Without --at it takes the newest backup, unless another is as likely to be meant.
Repeat it if it was interrupted. Stop the clients before: their writes meanwhile are in no backup.

Exit code: 0 restored, 1 failed or a count is too low, 2 wrong usage or several backups fit.`;

interface Options {
  readonly at?: At;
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
interface Named extends Pick<PreviewOperation, 'source'> {
  readonly title: string;
  /** Both are absent for a file. */
  readonly chosen?: StoredBackup;
  readonly record?: BackupRecord;
}

export function restoreCommand(): Command {
  return command('restore', 'Bring a backup back into a cluster', MORE)
    .usage('[STACK] GROUP [options]')
    .argument('<words...>')
    .addOption(atOption())
    .option('--of <NAME>', 'take a backup of the cluster with this name', groupName)
    .addOption(
      new Option(
        '--from <PATH>',
        'take a dump.rdb, a data folder of ZooKeeper, or a file of definitions',
      ).conflicts(['at', 'of']),
    )
    .option('--without-saving', 'give the present state up, where it cannot be saved')
    .option('--new-passwords', "keep this cluster's passwords, and not those in another cluster's backup")
    .option('--saved-offsets', 'set offsets as they were saved, though consumers may skip messages then')
    .addOption(
      new Option('--no-offsets', 'leave the offsets of consumer groups alone').conflicts('savedOffsets'),
    )
    .option('--without-logs', 'accept a folder of ZooKeeper that has a snapshot but no transaction logs')
    .option('-y, --yes', 'do not ask first')
    .action(async (words: string[], options: Options) => {
      process.exitCode = await restore(Project.synthesise().choose(words, 'group').agent, options);
    });
}

/** Resolves to an exit code. */
async function restore(agent: GroupAgent, options: Options): Promise<number> {
  const { name, stack, backup } = agent.request;
  if (backup === undefined) throw new UsageError(`${name} is in no Backup: add it to one, and deploy`);
  const { source, title, chosen, record } = await sourceOf(agent, backup.product, options);
  const isUndo = chosen?.isOwn === true && chosen.reason === 'restore';
  const flags = flagsOf(options, isUndo);
  console.log(`${name}: checks the backup`);
  const preview = (await askAgent(agent, { command: 'restore-preview', source, flags })) as Preview;
  for (const line of [...presentLines(preview.counts, record?.counts), ...preview.lines])
    console.log(`  ${line}`);

  const savesFirst = options.withoutSaving !== true;
  const takesPasswords =
    chosen !== undefined && !(chosen.isOfThisState ?? chosen.isOwn) && !options.newPasswords;
  const warning = [
    `This restores ${title} into ${name} in ${stack}. ${backup.overwrites}`,
    ...(takesPasswords ? ['Declared users get the generated passwords that they had then.'] : []),
    ...(isUndo ? ['Declared users keep their present passwords.'] : []),
    savesFirst ? 'The present state is saved first.' : 'The present state is NOT saved.',
  ].join(' ');
  if (options.yes === true) console.log(warning);
  else await confirmOrCancel(agent, warning);

  const isOfOther = chosen?.cluster !== undefined && !chosen.isOwn && (options.of ?? name) === name;
  const more = {
    savesFirst,
    digest: preview.digest,
    ...defined({ continues: isOfOther ? clusterOf(chosen) : undefined }),
  };
  const code = await tellAgent(agent, { command: 'restore', source, flags, ...more });
  if (code !== 0) return code;
  try {
    const after = (await askAgent(agent, { command: 'restore-count' })) as Counts;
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

function presentLines(present: Counts = {}, recorded: Counts = {}): readonly string[] {
  return Object.entries(present).map(
    ([what, count]) => `${what}: ${count} now${what in recorded ? `, ${recorded[what]} in the backup` : ''}`,
  );
}

async function confirmOrCancel(agent: GroupAgent, warning: string): Promise<void> {
  try {
    await confirm(warning, agent.request.name, 'nothing was restored');
  } catch (error) {
    await tellAgent(agent, { command: 'restore-cancel' });
    throw error;
  }
}

/** Returns an exit code. */
function report(name: string, comparison: Comparison): number {
  for (const line of comparisonLines(comparison)) console.log(line);
  const missing = shortfalls(comparison);
  if (missing.length === 0) console.log(`${name}: is restored`);
  else
    console.error(
      `${name}: the restore has run, but the cluster has less than the backup: ${missing.join(', ')}`,
    );
  return Math.min(missing.length, 1);
}

async function sourceOf(agent: GroupAgent, product: string, { at, from, of }: Options): Promise<Named> {
  if (from !== undefined) {
    if (!existsSync(from)) throw new UsageError(`there is no file or folder ${from}`);
    return { source: { path: resolve(from) }, title: from };
  }
  const group = of ?? agent.request.name;
  const { chosen, record } = await chosenBackup(agent, { group, product, at });
  const title = `the backup of ${group} from ${timeOf(chosen)}`;
  return { source: { group, id: chosen.id }, title, chosen, record };
}

function groupName(text: string): string {
  if (/^[a-z0-9][a-z0-9-]*$/i.test(text)) return text;
  throw new InvalidArgumentError('Write the name of a cluster, of letters, digits and hyphens.');
}
