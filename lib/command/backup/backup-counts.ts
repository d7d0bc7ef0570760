/** Compares what a cluster has after a restore with what was recorded with the backup. */
import { RestoreFlag } from '../../core/model/product/backup';
import { Counts } from '../../rollout/operator/backup/stored-backup';
import { BackupRecord } from '../../rollout/operator/backup/backups';

/** Where clients were writing during the backup, a count may be lower by this share plus `BUSY_SLACK`. */
const BUSY_SHARE = 0.1;
const BUSY_SLACK = 10;
/** Kafka knows a group only by its offsets. */
const CONSUMER_GROUPS_COUNT_NAME = 'consumer groups';
/** Backups store their counts under these names, so the names cannot change. Users see the usual terms. */
const LABELS: Readonly<Record<string, string>> = {
  'lasting keys': 'keys without an expiry',
  'lasting znodes': 'persistent znodes',
};

/** Returns the name under which a count is printed. */
export function labelOf(what: string): string {
  return LABELS[what] ?? what;
}

/** The counts around one restore. */
export interface Comparison extends Pick<BackupRecord, 'counts' | 'wasBusy'> {
  /** Is absent where no server could count. */
  readonly before?: Counts | undefined;
  readonly after: Counts;
  readonly flags?: readonly RestoreFlag[];
}

/** Has one line for each count. */
export function comparisonLines({ counts, before, after }: Comparison): readonly string[] {
  return Object.keys({ ...counts, ...after }).map((what) => {
    const known = [
      [after[what] ?? 0, 'restored'],
      [counts?.[what], 'recorded'],
      [before?.[what], 'before'],
    ].filter(([count]) => count !== undefined);
    return `  ${labelOf(what)}: ${known.map((pair) => pair.join(' ')).join(', ')}`;
  });
}

/** Says what is missing. A cluster may have more than was recorded, such as its own users. */
export function shortfalls({ counts = {}, wasBusy, after, flags = [] }: Comparison): readonly string[] {
  return Object.entries(counts).flatMap(([what, count]) => {
    if (what === CONSUMER_GROUPS_COUNT_NAME && flags.includes('no-offsets')) return [];
    const missing = count - (after[what] ?? 0);
    const allowed = wasBusy === true ? Math.min(count * BUSY_SHARE + BUSY_SLACK, count / 2) : 0;
    return missing <= allowed ? [] : `${missing} of ${count} ${labelOf(what)} are missing`;
  });
}

/** Says why a restore into an empty cluster does not prove a backup. Is empty where it does. */
export function whyUnverified(comparison: Comparison): readonly string[] {
  const { counts, before = {}, after } = comparison;
  if (counts === undefined) return ['no counts were recorded with it'];
  const missing = shortfalls(comparison);
  if (missing.length > 0) return missing;
  // The record of an earlier release has fewer kinds of counts.
  const hasGrown = Object.entries(after).some(
    ([what, count]) => Math.min(count, counts[what] ?? count) > (before[what] ?? 0),
  );
  return hasGrown ? [] : ['it contains no more than an empty cluster, so there is nothing to compare'];
}
