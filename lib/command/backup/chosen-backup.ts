import { Option } from 'commander';
import { omitUndefined } from '../../core/model/options/options';
import { isFuture } from '../../rollout/operator/backup/backup-status';
import { BackupRecord } from '../../rollout/operator/backup/backups';
import { StoredBackup } from '../../rollout/operator/backup/stored-backup';
import { askAgent, GroupAgent } from '../../rollout/stack/stack-agents';
import { chooseBackup, BackupQuery } from './backup-choice';
import { parseAt } from './backup-time';
import { backupLine, backupsOf, timeOf } from './stored-backups';

/** Declares `--at` for the commands that take a backup. */
export function atOption(): Option {
  return new Option(
    '--at <ID|TIME>',
    'the backup to use: an id, a time (the newest backup up to then, in local time unless you give a zone), ' +
      `or "latest" for this cluster's newest`,
  ).argParser((text) => parseAt(text));
}

/** Lists the backups, chooses one, and prints which. @throws Error as `chooseBackup` does */
export async function chosenBackup(
  agent: GroupAgent,
  query: Omit<BackupQuery, 'now'>,
): Promise<{ readonly chosen: StoredBackup; readonly record: BackupRecord }> {
  const { group, at } = query;
  if (typeof at === 'object' && 'until' in at)
    console.log(`--at is read in the time zone ${at.zone}: up to ${timeOf({ time: at.until })}`);
  const backups = await backupsOf(agent, group);
  const now = Date.now() / 1000;
  const chosen = chooseBackup(backups, { ...query, now });
  for (const each of backups.filter((other) => other !== chosen && isFuture(other.time, now)))
    console.log(`${group}: ignoring the backup ${each.id}, which is dated in the future: ${timeOf(each)}`);
  console.log(`${group}: using this backup:\n  ${backupLine(chosen, now)}`);
  const record = await askAgent(agent, { command: 'backup-record', group, id: chosen.id, names: [] }).catch(
    // The data may be readable all the same. The list has the counts too.
    (error: unknown): BackupRecord => {
      console.log(`${group}: WARNING: the record of this backup cannot be read: ${(error as Error).message}`);
      return { ...omitUndefined({ counts: chosen.counts }), wasBusy: true, passwords: {} };
    },
  );
  return { chosen, record };
}
