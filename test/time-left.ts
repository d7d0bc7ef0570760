/** A test file of a run, with times in seconds. */
export interface FileProgress {
  readonly expected: number;
  /** Undefined before it begins. */
  readonly spent: number | undefined;
  readonly ended: boolean;
}

/** Estimates how long a run still takes. Machines differ, so files that have ended or are overdue set the pace. */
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
