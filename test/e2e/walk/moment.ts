/** Chooses when a disturbance hits a command, by the lines that the command prints about its work. */
import { Part } from './parts';
import { Step } from './plan';

/** The lines of work that a step prints at least, by what it restarts. */
const LINES = { none: 1, restart: 6, 'full stop': 4, resize: 3, replace: 1 };
/** A step without a restart may end within a second of its first line. */
const [QUICK_MILLISECONDS, SLOW_MILLISECONDS] = [300, 1500];

/** A time in the run of a command. */
export interface Moment {
  /** Counts the lines of work from 1. */
  readonly line: number;
  readonly delayMilliseconds: number;
}

export function chooseMoment({ kind, draws }: Step, { secrets }: Pick<Part, 'secrets'>): Moment {
  const fixed: Partial<Record<string, keyof typeof LINES>> = {
    declarations: 'none',
    grow: 'resize',
    shrink: 'resize',
    replace: 'replace',
  };
  const work = fixed[kind] ?? secrets[kind.replace('rotate ', '')] ?? 'restart';
  return {
    line: 1 + Math.floor(draws.line * LINES[work]),
    delayMilliseconds: Math.floor(draws.delay * (work === 'none' ? QUICK_MILLISECONDS : SLOW_MILLISECONDS)),
  };
}

/**
 * Returns the text of `line` if it reports work on a host of `group`, or of its pair. Synth, the plan and the
 * announcement of a command print no such line.
 */
export function findWork(line: string, group: string): string | undefined {
  const text = line.replace(/^.*\(local-exec\): /, '');
  const isOfHost = text.startsWith(group) && /^\S+(?:, \S+)?: /.test(text);
  return isOfHost && !/: (?:running the safety checks|still rolling out)/.test(text) ? text : undefined;
}
