import { omitUndefined } from '../lib/core/model/options/options';
import { alignColumns } from '../lib/core/model/text/columns';
import { median } from './statistics';

/** The values of one quantity, one per run. */
export interface Measurement {
  readonly what: string;
  readonly unit: 'µs' | 'ms' | 's' | 'messages/s' | 'bytes' | 'MiB';
  readonly values: readonly number[];
  /** Whether this is a breakdown of the measurement above it. @default false */
  readonly detail?: boolean;
}

/** A result, usually a ratio, and the bound that it must meet. */
export interface Figure {
  readonly what: string;
  readonly value: number;
  /** The same figure for each round separately, which shows the noise. @default none */
  readonly rounds?: readonly number[];
  /** @default none, so the figure is for information only */
  readonly bound?: { readonly atMost: number } | { readonly atLeast: number };
}

/** The results of one part of the benchmark. */
export interface Part {
  /** Identifies the part in `docs/figures.json`. */
  readonly title: string;
  /** How it was measured, one sentence per entry. */
  readonly method: readonly string[];
  /** The programs that were used, with their versions. */
  readonly programs: readonly string[];
  readonly measurements: readonly Measurement[];
  readonly figures: readonly Figure[];
  /** Anything else that a reader needs to interpret the figures. */
  readonly remarks: readonly string[];
}

/**
 * Returns the ratio of medians, and the ratio for each round. `ours` and `theirs` hold one value per round.
 */
export function ratio(
  what: string,
  ours: readonly number[],
  theirs: readonly number[],
  bound?: NonNullable<Figure['bound']>,
): Figure {
  return {
    what,
    value: median(ours) / median(theirs),
    rounds: ours.map((value, round) => value / (theirs[round] ?? Number.NaN)),
    ...omitUndefined({ bound }),
  };
}

/** Returns whether `figure` meets its bound. The value is compared without rounding. */
export function isKept({ value, bound }: Figure): boolean {
  if (bound === undefined) return true;
  return 'atMost' in bound ? value <= bound.atMost : value >= bound.atLeast;
}

/** Formats `part` for a terminal. */
export function partAsText(part: Part): string {
  const rows = part.measurements.map((measurement) => {
    const { middle, lowest, highest } = summary(measurement);
    const { what, unit, values, detail } = measurement;
    return [
      `${detail === true ? '  ' : ''}${what}`,
      `${middle} ${unit}`,
      `${lowest} to ${highest}`,
      `${values.length} runs`,
    ];
  });
  const figures = part.figures.map((figure) => [
    figure.what,
    figure.value.toFixed(3),
    roundsText(figure),
    describeBound(figure),
    verdict(figure),
  ]);
  return [
    part.title,
    ...part.method.map((line) => `  ${line}`),
    ...columns(rows),
    ...columns(figures),
    ...part.remarks.map((line) => `  note: ${line}`),
  ].join('\n');
}

function summary({ values, unit }: Measurement): { middle: string; lowest: string; highest: string } {
  const text = (value: number): string => value.toFixed(unit === 's' ? 1 : 0);
  return {
    middle: text(median(values)),
    lowest: text(Math.min(...values)),
    highest: text(Math.max(...values)),
  };
}

export function describeBound({ bound }: Figure): string {
  if (bound === undefined) return 'for information';
  return 'atMost' in bound ? `at most ${bound.atMost}` : `at least ${bound.atLeast}`;
}

function roundsText({ rounds = [] }: Figure): string {
  if (rounds.length === 0) return '';
  return `${Math.min(...rounds).toFixed(2)} to ${Math.max(...rounds).toFixed(2)}`;
}

/** Distinguishes a bound that only some rounds meet from one that all of them meet. */
function verdict(figure: Figure): string {
  const { bound, rounds = [] } = figure;
  if (bound === undefined) return '';
  const kept = rounds.filter((value) => isKept({ ...figure, value })).length;
  const word = isKept(figure) ? 'kept' : 'MISSED';
  return kept === 0 || kept === rounds.length ? word : `${word} (kept in ${kept} of ${rounds.length} rounds)`;
}

function columns(rows: readonly (readonly string[])[]): string[] {
  return alignColumns(rows).map((line) => `  ${line}`);
}
