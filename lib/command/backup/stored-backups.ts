/** Asks for the backups of a group, and describes them. */
import { formatBytes } from '../../core/model/text/sizes';
import { isFuture } from '../../rollout/operator/backup/backup-status';
import { Counts, StoredBackup } from '../../rollout/operator/backup/stored-backup';
import { askAgent, GroupAgent } from '../../rollout/stack/stack-agents';
import { labelOf } from './backup-counts';

const REASONS: Readonly<Record<string, string>> = {
  schedule: 'by schedule',
  command: 'by command',
  restore: 'before a restore',
  repair: 'during a repair',
};

/** Asks a group for the backups that the cluster `group` has left in its target. */
export function backupsOf(agent: GroupAgent, group: string): Promise<readonly StoredBackup[]> {
  return askAgent(agent, { command: 'backups', group });
}

/** Formats a time as `--at` accepts it. */
export function timeOf({ time }: Pick<StoredBackup, 'time'>): string {
  return new Date(time * 1000).toISOString().replace('.000', '');
}

/** Describes a backup in one line. @param now in seconds since 1970 */
export function backupLine(backup: StoredBackup, now: number): string {
  const { id, time, bytes, reason, counts = {}, hosts } = backup;
  const origin = `${REASONS[reason] ?? reason}, of ${originOf(backup)}`;
  const cells = [timeOf(backup), id, formatBytes(bytes).padStart(10), ageOf(time, now).padStart(10), origin];
  const place = hosts === undefined ? '' : `(only on ${hosts.join(', ')})`;
  return [...cells, countsText(counts), place].filter(Boolean).join('  ');
}

/** Describes all backups of a cluster, and says which ones `keep` does not delete. */
export function backupLines(backups: readonly StoredBackup[], now: number): readonly string[] {
  const larger = new Set(backups.map(({ collapsedFrom }) => collapsedFrom));
  return backups.map(
    (each) => `${backupLine(each, now)}${larger.has(each.id) ? '  (kept: the last before a collapse)' : ''}`,
  );
}

function countsText(counts: Counts): string {
  return Object.entries(counts)
    .map(([what, count]) => `${count} ${labelOf(what)}`)
    .join(', ');
}

function originOf(backup: StoredBackup): string {
  const { cluster, isOwn, stack } = backup;
  const id = cluster.startsWith('deployment:') ? '' : ` ${cluster.slice(0, 8)}`;
  return `${isOwn ? 'this' : 'another'} cluster${id}${stack === undefined ? '' : ` in stack ${stack}`}`;
}

function ageOf(time: number, now: number): string {
  if (isFuture(time, now)) return 'IN THE FUTURE';
  const minutes = Math.max(0, Math.floor((now - time) / 60));
  if (minutes < 120) return `${minutes} min ago`;
  return minutes < 48 * 60 ? `${Math.floor(minutes / 60)} h ago` : `${Math.floor(minutes / (24 * 60))} d ago`;
}
