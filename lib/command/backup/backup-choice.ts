/** Chooses the backup that `restore` and `backup verify` use. */
import { BACKUP_FORMAT } from '../../core/model/product/backup';
import { isFuture } from '../../rollout/operator/backup/backup-status';
import { StoredBackup } from '../../rollout/operator/backup/stored-backup';
import { TimeSpan } from '../typed-time';
import { UsageError } from '../usage';
import { BackupSelector } from './backup-time';
import { backupLine, timeOf } from './stored-backups';

/** Says which backup is wanted. */
export interface BackupQuery {
  /** Name of the cluster that has taken them. */
  readonly group: string;
  /** Kind of the product that gets it. */
  readonly product: string;
  /** @default the newest, unless the choice is ambiguous */
  readonly at?: BackupSelector | undefined;
  /** In seconds since 1970. */
  readonly now: number;
}

/**
 * Never chooses between two candidates, and takes a safety backup only by its id or time.
 * @param backups the oldest first
 * @throws UsageError with the candidates, when there are several
 * @throws Error when none fits, and for a backup of a newer release or of another product
 */
export function chooseBackup(backups: readonly StoredBackup[], query: BackupQuery): StoredBackup {
  const { group, product } = query;
  if (backups.length === 0) {
    throw new Error(
      `There is no backup of ${group}. Take one with "backup now", check the Backup's "to" option, or name another cluster with --of.`,
    );
  }
  const chosen = findRequestedBackup(backups, query);
  if (!(Number(chosen.format) <= BACKUP_FORMAT)) {
    throw new Error(
      `The backup from ${timeOf(chosen)} has format ${chosen.format}, but this release reads only up to ${BACKUP_FORMAT}. Upgrade cdktf-brokers.`,
    );
  }
  if (chosen.product !== product)
    throw new Error(
      `The backup from ${timeOf(chosen)} is of ${chosen.product}, not of ${product}. Choose another one.`,
    );
  return chosen;
}

function findRequestedBackup(backups: readonly StoredBackup[], query: BackupQuery): StoredBackup {
  const { at, group, now } = query;
  if (typeof at === 'object' && 'id' in at) return backupWithId(backups, group, at.id);
  const past = backups.filter(({ time }) => !isFuture(time, now));
  if (typeof at === 'object') return newestOfOneCluster(upTo(past, at), backups, query);
  const regular = past.filter(({ reason }) => reason !== 'restore');
  const candidates = regular.filter(({ isOwn, isSuperseded }) => (at === 'latest' ? isOwn : !isSuperseded));
  const newest = newestOfOneCluster(candidates, backups, query);
  if (at === undefined) {
    assertNoCollapse(newest, backups, query);
    assertNoOtherRestore(newest, past, query);
  }
  return newest;
}

/** @throws UsageError unless `group` has a backup with that id */
export function backupWithId(backups: readonly StoredBackup[], group: string, id: string): StoredBackup {
  const found = backups.find((each) => each.id === id);
  if (found !== undefined) return found;
  throw new UsageError(`${group} has no backup with the id ${id}. Run "backup list" to see the ids.`);
}

/** A time to the second, as `backup list` prints it, names that backup and so its cluster. */
function upTo(backups: readonly StoredBackup[], { from, until }: TimeSpan): readonly StoredBackup[] {
  const named = backups.filter(({ time }) => time === from && time === until);
  return named.length > 0 ? named : backups.filter(({ time }) => time <= until);
}

function newestOfOneCluster(
  fitting: readonly StoredBackup[],
  all: readonly StoredBackup[],
  query: BackupQuery,
): StoredBackup {
  const newest = [...new Map(fitting.map((each) => [each.cluster, each])).values()];
  const [only] = newest;
  if (only === undefined) {
    const nearest = typeof query.at === 'object' ? all.slice(0, 1) : all.slice(-1);
    throw new Error(
      withLines(`No backup of ${query.group} matches. Choose one with --at ID, such as`, nearest, query),
    );
  }
  if (newest.length === 1) return only;
  const candidates = newest.flatMap((each) => withLarger(each, all));
  throw createAmbiguityError(`${query.group} has backups of ${newest.length} clusters`, candidates, query);
}

function assertNoCollapse(newest: StoredBackup, all: readonly StoredBackup[], query: BackupQuery): void {
  if (newest.collapsedFrom === undefined) return;
  const problem = `The newest backup of ${query.group} has less than half the data of an earlier one`;
  throw createAmbiguityError(problem, withLarger(newest, all), query);
}

/** Lists a backup after the last ones before the collapses that it follows. */
function withLarger(backup: StoredBackup, all: readonly StoredBackup[]): readonly StoredBackup[] {
  const larger = all.find(({ id }) => id === backup.collapsedFrom);
  return [...(larger === undefined ? [] : withLarger(larger, all)), backup];
}

/** Somebody who repeats a restore may have left out its `--at`, `--of` or `--from`. */
function assertNoOtherRestore(newest: StoredBackup, all: readonly StoredBackup[], query: BackupQuery): void {
  const { precedes = newest.id } = all.filter(({ isOwn }) => isOwn).at(-1) ?? {};
  if (precedes === newest.id) return;
  const [of, id] = precedes.split('/');
  const taken =
    precedes === 'file' ? '--from' : id === undefined ? `--at ${precedes}` : `--of ${of} --at ${id}`;
  const candidates = [...all.filter((each) => each.id === precedes), newest];
  throw createAmbiguityError(
    `The last restore of ${query.group} used ${taken}, and no backup has been taken since`,
    candidates,
    query,
  );
}

function createAmbiguityError(
  problem: string,
  candidates: readonly StoredBackup[],
  query: BackupQuery,
): UsageError {
  const latest = candidates.some(({ isOwn }) => isOwn) ? ", or this cluster's newest with --at latest" : '';
  return new UsageError(withLines(`${problem}. Choose one with --at ID${latest}`, candidates, query));
}

function withLines(heading: string, backups: readonly StoredBackup[], { now }: BackupQuery): string {
  return [`${heading}:`, ...backups.map((each) => backupLine(each, now))].join('\n  ');
}
