import { omitUndefined } from '../../../core/model/options/options';
import { CommandResult } from '../../agent/engine/engine';
import { BackupStatus } from '../../agent/health/group-status';

/** Clocks may differ by this much. The hosts allow the same. */
const SKEW_SECONDS = 300;

/** Holds one backup sidecar's view of the backups. Times are in seconds since 1970, and 0 for never. */
export interface SidecarState {
  readonly newest: number;
  readonly overdue: number;
  readonly failed: number;
  readonly failure: string;
  /** Time of a backup that is dated in the future. @default none */
  readonly future?: number;
  /** When a check has found the repository damaged. @default none */
  readonly damaged?: number;
}

/** Reads a sidecar's answer to `state`. Returns undefined if it has failed. */
export function parseSidecarState(answer: CommandResult | undefined): SidecarState | undefined {
  try {
    return answer?.code === 0 ? (JSON.parse(answer.stdout) as SidecarState) : undefined;
  } catch {
    return undefined;
  }
}

/** Takes both times in seconds since 1970. */
export function isFuture(time: number, now: number): boolean {
  return time > now + SKEW_SECONDS;
}

/** Judges the backups of a group by all its sidecars. Ignores the failures before the newest backup. */
export function backupStatusOf(states: readonly SidecarState[], now: number): BackupStatus {
  if (states.length === 0) return { problem: 'no host reports on them' };
  const iso = (time: number): string => new Date(time * 1000).toISOString();
  const trusted = states.filter((state) => !isFuture(state.newest, now));
  const newest = Math.max(0, ...trusted.map((state) => state.newest));
  const [failure] = states
    .filter(({ failed }) => failed > newest)
    .sort((one, other) => other.failed - one.failed);
  const isOverdue = trusted.length > 0 && trusted.every(({ overdue }) => overdue < now);
  const latest = Math.max(...states.flatMap((state) => [state.newest, state.future ?? 0]));
  const isDamaged = states.some(({ damaged = 0 }) => damaged > 0);
  const missing = failure?.failure ?? (isOverdue ? 'the next backup is overdue' : undefined);
  const future = `a backup is dated in the future, ${iso(latest)}: correct the clocks, and remove it with backup delete`;
  const problems = [
    ...(isDamaged ? ['the repository is damaged'] : missing === undefined ? [] : [missing]),
    ...(isFuture(latest, now) ? [future] : []),
  ];
  return omitUndefined({
    newest: newest === 0 ? undefined : iso(newest),
    problem: problems.length === 0 ? undefined : problems.join('; '),
    action: isDamaged ? 'repair' : missing === undefined && problems.length > 0 ? 'list' : undefined,
  } as const);
}
