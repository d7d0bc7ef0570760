/** Chooses the backup that `restore` and `backup verify` take. */
import { BACKUP_FORMAT } from '../core/model/backup';
import { isFuture } from '../rollout/operator/backup-status';
import { StoredBackup } from '../rollout/operator/backups';
import { At, TimeSpan } from './backup-time';
import { backupLine, clusterOf, timeOf } from './stored-backups';
import { UsageError } from './usage';

/** Says which backup is wanted. */
export interface Wish {
  /** Name of the cluster that has taken them. */
  readonly group: string;
  /** Kind of the product that gets it. */
  readonly product: string;
  /** @default the newest, unless another one is as likely to be meant */
  readonly at?: At | undefined;
  /** In seconds since 1970. */
  readonly now: number;
}

/**
 * Never chooses between two candidates, and takes a safety backup only by its id or time.
 * @param backups the oldest first
 * @throws UsageError with the candidates, when there are several
 * @throws Error when none fits, and for a backup of a newer release or of another product
 */
export function chooseBackup(backups: readonly StoredBackup[], wish: Wish): StoredBackup {
  const { group, product } = wish;
  if (backups.length === 0) {
    throw new Error(
      `there is no backup of ${group}: take one with backup now, check the option to, or name another cluster with --of`,
    );
  }
  const chosen = wanted(backups, wish);
  if (!(Number(chosen.format) <= BACKUP_FORMAT)) {
    throw new Error(
      `the backup of ${timeOf(chosen)} has format ${chosen.format}, and this release reads up to ${BACKUP_FORMAT}: update cdktf-brokers`,
    );
  }
  if (chosen.product !== product)
    throw new Error(
      `the backup of ${timeOf(chosen)} is of ${chosen.product}, not of ${product}: name another`,
    );
  return chosen;
}

function wanted(backups: readonly StoredBackup[], wish: Wish): StoredBackup {
  const { at, group, now } = wish;
  if (typeof at === 'object' && 'id' in at) return backupWithId(backups, group, at.id);
  const past = backups.filter(({ time }) => !isFuture(time, now));
  if (typeof at === 'object') return newestOfOneCluster(upTo(past, at), backups, wish);
  const regular = past.filter(({ reason }) => reason !== 'restore');
  const candidates = regular.filter(({ isOwn, isSuperseded }) => (at === 'latest' ? isOwn : !isSuperseded));
  const newest = newestOfOneCluster(candidates, backups, wish);
  if (at === undefined) {
    assertNoCollapse(newest, backups, wish);
    assertNoOtherRestore(newest, past, wish);
  }
  return newest;
}

/** @throws UsageError unless `group` has a backup with that id */
export function backupWithId(backups: readonly StoredBackup[], group: string, id: string): StoredBackup {
  const found = backups.find((each) => each.id === id);
  if (found !== undefined) return found;
  throw new UsageError(`${group} has no backup with the id ${id}: backup list shows the ids`);
}

/** A time to the second, as `backup list` prints it, names that backup and so its cluster. */
function upTo(backups: readonly StoredBackup[], { from, until }: TimeSpan): readonly StoredBackup[] {
  const named = backups.filter(({ time }) => time === from && time === until);
  return named.length > 0 ? named : backups.filter(({ time }) => time <= until);
}

function newestOfOneCluster(
  fitting: readonly StoredBackup[],
  all: readonly StoredBackup[],
  wish: Wish,
): StoredBackup {
  const newest = [...new Map(fitting.map((each) => [clusterOf(each), each])).values()];
  const [only] = newest;
  if (only === undefined) {
    const nearest = typeof wish.at === 'object' ? all.slice(0, 1) : all.slice(-1);
    throw new Error(
      withLines(`no backup of ${wish.group} fits: name one with --at ID, such as`, nearest, wish),
    );
  }
  if (newest.length === 1) return only;
  const candidates = newest.flatMap((each) => withLarger(each, all));
  throw refusal(`${wish.group} has backups of ${newest.length} clusters`, candidates, wish);
}

function assertNoCollapse(newest: StoredBackup, all: readonly StoredBackup[], wish: Wish): void {
  if (newest.collapsedFrom === undefined) return;
  const problem = `the newest backup of ${wish.group} has less than half of an earlier one`;
  throw refusal(problem, withLarger(newest, all), wish);
}

/** Lists a backup after the last ones before the collapses that it follows. */
function withLarger(backup: StoredBackup, all: readonly StoredBackup[]): readonly StoredBackup[] {
  const larger = all.find(({ id }) => id === backup.collapsedFrom);
  return [...(larger === undefined ? [] : withLarger(larger, all)), backup];
}

/** Somebody who repeats a restore may have left out its `--at`, `--of` or `--from`. */
function assertNoOtherRestore(newest: StoredBackup, all: readonly StoredBackup[], wish: Wish): void {
  const { precedes = newest.id } = all.filter(({ isOwn }) => isOwn).at(-1) ?? {};
  if (precedes === newest.id) return;
  const [of, id] = precedes.split('/');
  const taken =
    precedes === 'file' ? '--from' : id === undefined ? `--at ${precedes}` : `--of ${of} --at ${id}`;
  const candidates = [...all.filter((each) => each.id === precedes), newest];
  throw refusal(
    `the last restore of ${wish.group} had ${taken}, and no backup has followed it`,
    candidates,
    wish,
  );
}

function refusal(problem: string, candidates: readonly StoredBackup[], wish: Wish): UsageError {
  const latest = candidates.some(({ isOwn }) => isOwn) ? ", or this cluster's newest with --at latest" : '';
  return new UsageError(withLines(`${problem}. Choose one with --at ID${latest}`, candidates, wish));
}

function withLines(heading: string, backups: readonly StoredBackup[], { now }: Wish): string {
  return [`${heading}:`, ...backups.map((each) => backupLine(each, now))].join('\n  ');
}
