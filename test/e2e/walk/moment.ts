/** Chooses when a disturbance hits a command, by the lines that the command prints about its work. */
import { Part } from './parts';
import { Step } from './plan';

/** The lines of work that a step prints before its last one, if it stops or adds hosts. */
const LINES: Readonly<Partial<Record<string, number>>> = {
  setting: 8,
  tls: 8,
  restart: 5,
  'rolling restart': 8,
  'full stop': 4,
  grow: 7,
  shrink: 6,
  replace: 1,
};
/** The same for a change that three hosts, or the two of a pair, apply without a restart. */
const RELOAD_LINES = 5;
/** Any other step may end within a second of a line. */
const [QUICK_MILLISECONDS, SLOW_MILLISECONDS] = [300, 1500];

/** A time in the run of a command. */
export interface Moment {
  /** Counts the lines of work from 1. */
  readonly line: number;
  readonly delayMilliseconds: number;
}

export function chooseMoment(
  { kind, draws }: Step,
  { secrets, declarationLines = RELOAD_LINES }: Part,
): Moment {
  const lines = LINES[secrets[kind.replace('rotate ', '')] ?? kind];
  // Only the pair has the password of its statistics page.
  const otherLines = kind === 'rotate statistics-password' ? RELOAD_LINES : declarationLines;
  return {
    line: 1 + Math.floor(draws.line * (lines ?? otherLines)),
    delayMilliseconds: Math.floor(
      draws.delay * (lines === undefined ? QUICK_MILLISECONDS : SLOW_MILLISECONDS),
    ),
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
