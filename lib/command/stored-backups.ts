/** Words the backups of a group, and chooses among them. */
import { InvalidArgumentError } from 'commander';
import { BACKUP_FORMAT } from '../core/model/backup';
import { StoredBackup } from '../rollout/operator/backups';
import { askAgent, GroupAgent } from '../rollout/status/stack-agents';
import { UsageError } from './usage';

const REASONS: Readonly<Record<string, string>> = {
  schedule: 'by schedule',
  command: 'by command',
  restore: 'before a restore',
};

/** Says which backup is wanted. */
export interface Wish {
  /** Name of the cluster that has taken them. */
  readonly group: string;
  /** Kind of the product that gets it. */
  readonly product: string;
  /** In seconds since 1970. @default now */
  readonly at?: number | undefined;
}

/** Asks a group for the backups that the cluster `group` has left in its target. */
export async function backupsOf(agent: GroupAgent, group: string): Promise<readonly StoredBackup[]> {
  return (await askAgent(agent, { command: 'backups', group })) as readonly StoredBackup[];
}

/** Writes a time as `--at` takes it. */
export function timeOf({ time }: Pick<StoredBackup, 'time'>): string {
  return new Date(time * 1000).toISOString().replace('.000', '');
}

/** Describes a backup in one line. */
export function backupLine(backup: StoredBackup): string {
  const { id, bytes, reason, isOwn } = backup;
  const size = bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${Math.round(bytes / 1e6)} MB`;
  const why = `${REASONS[reason] ?? reason}${isOwn ? '' : ', of an earlier cluster'}`;
  return [timeOf(backup), id, size.padStart(8), why].join('  ');
}

/** Reads the value of `--at` as seconds since 1970. A time without a zone is this machine's. */
export function secondsAt(text: string): number {
  const isTime = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d)?(?:Z|[+-]\d\d:\d\d)?$/.test(text);
  const seconds = isTime ? Date.parse(text.replace(' ', 'T')) / 1000 : Number.NaN;
  if (Number.isNaN(seconds))
    throw new InvalidArgumentError('Write e.g. 2026-12-24T18:00:00Z or "2026-12-24 18:00".');
  // A minute includes all its seconds.
  return /[T ]\d\d:\d\d:/.test(text) ? seconds : seconds + 59;
}

/**
 * Chooses the newest backup up to a time. Without a time, skips those that a restore has taken.
 * @param backups the oldest first
 * @throws Error when none fits, or when the newest may be that of a new and empty cluster
 */
export function chooseBackup(backups: readonly StoredBackup[], { group, product, at }: Wish): StoredBackup {
  const [oldest] = backups;
  if (oldest === undefined)
    throw new Error(`there is no backup of ${group}: check the option to, or name another cluster with --of`);
  const fitting = backups.filter(({ time, reason }) =>
    at === undefined ? reason !== 'restore' : time <= at,
  );
  const chosen = fitting.at(-1);
  if (chosen === undefined)
    throw new Error(`no backup of ${group} fits: the oldest is of ${timeOf(oldest)}, and --at names one`);
  const earlier = fitting.filter(({ isOwn }) => !isOwn).at(-1);
  const wasRestored = backups.some(({ isOwn, reason }) => isOwn && reason === 'restore');
  if (at === undefined && chosen.isOwn && earlier !== undefined && !wasRestored) {
    throw new UsageError(
      `${group} has backups of two clusters: add --at ${timeOf(earlier)} for the newest of the earlier one, or --at ${timeOf(chosen)} for the newest of this one`,
    );
  }
  assertReadable(chosen, product);
  return chosen;
}

/** @throws Error for a backup of a newer release, or of another product */
export function assertReadable(chosen: StoredBackup, product: string): void {
  if (!(Number(chosen.format) <= BACKUP_FORMAT)) {
    throw new Error(
      `the backup of ${timeOf(chosen)} has format ${chosen.format}, and this release reads up to ${BACKUP_FORMAT}: update cdktf-brokers`,
    );
  }
  if (chosen.product !== product)
    throw new Error(
      `the backup of ${timeOf(chosen)} is of ${chosen.product}, not of ${product}: name another`,
    );
}
