/** A test file of a run, with times in seconds. */
export interface FileProgress {
  readonly expected: number;
  /** Undefined until the file has started. */
  readonly spent: number | undefined;
  readonly ended: boolean;
}

/**
 * Estimates the remaining time of a run. Machines differ in speed, so the estimate is scaled by the files
 * that have finished or are overdue.
 */
export function secondsLeft(files: readonly FileProgress[]): number {
  const pace = Math.max(
    paceOf(files.filter(({ ended }) => ended)),
    paceOf(files.filter(({ ended, expected, spent = 0 }) => ended || spent > expected)),
  );
  const open = files.filter(({ ended }) => !ended);
  const rests = open.map(({ expected, spent = 0 }) => Math.max(pace * expected - spent, 0));
  const running = open.filter(({ spent }) => spent !== undefined).length;
  return Math.max(sum(rests) / Math.max(running, 1), ...rests);
}

function paceOf(files: readonly FileProgress[]): number {
  if (files.length === 0) return 1;
  return sum(files.map(({ spent = 0 }) => spent)) / sum(files.map(({ expected }) => expected));
}

function sum(values: readonly number[]): number {
  return values.reduce((so, value) => so + value, 0);
}
