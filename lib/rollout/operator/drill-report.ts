/** The kind of a message that names none. */
const PLAIN = 'plain';

/** What a drill has sent and read back. */
export interface DrillResult {
  /** The messages 1 to this number are confirmed, of every kind. */
  readonly confirmed: number;
  readonly waitMilliseconds: number;
  /** Kinds that were sent besides plain messages, e.g. `dead-lettered`. */
  readonly kinds: readonly string[];
  /** One line a message: `ID-NUMBER`, or `ID-NUMBER:KIND`. */
  readonly read: string;
}

interface Tally {
  readonly confirmed: number;
  readonly lost: number;
  readonly duplicates: number;
}

/** Formats the totals, and a line for each kind. A drill fails for a lost or an unexpected message. */
export function drillReport({ confirmed, waitMilliseconds, kinds, read }: DrillResult): {
  readonly text: string;
  readonly hasFailed: boolean;
} {
  const messages = [...read.matchAll(/-(\d+)(?::(\S+))?$/gm)].map(([, number, kind = PLAIN]) => ({
    number: Number(number),
    kind,
  }));
  const numbersOf = (kind: string): readonly number[] =>
    messages.filter((message) => message.kind === kind).map(({ number }) => number);
  const expected = [PLAIN, ...kinds];
  const tallies = expected.map((kind) => ({ kind, ...tallyOf(confirmed, numbersOf(kind)) }));
  const sum = (key: keyof Tally): number => tallies.reduce((total, tally) => total + tally[key], 0);
  const total = { confirmed: sum('confirmed'), lost: sum('lost'), duplicates: sum('duplicates') };
  const unexpected = [...new Set(messages.map(({ kind }) => kind))].filter(
    (kind) => !expected.includes(kind),
  );
  const text = [
    `${formatTally(total)}, longest wait ${(waitMilliseconds / 1000).toFixed(1)} s`,
    ...(kinds.length === 0 ? [] : tallies.map((tally) => `${tally.kind}: ${formatTally(tally)}`)),
    ...unexpected.map((kind) => `${kind}: ${numbersOf(kind).length} delivered, expected none`),
  ].join('\n  ');
  return { text, hasFailed: total.lost > 0 || unexpected.length > 0 };
}

function tallyOf(confirmed: number, read: readonly number[]): Tally {
  const numbers = read.filter((number) => number <= confirmed);
  const { size } = new Set(numbers);
  return { confirmed, lost: confirmed - size, duplicates: numbers.length - size };
}

function formatTally({ confirmed, lost, duplicates }: Tally): string {
  return `${confirmed} confirmed, ${lost} lost, ${duplicates} duplicate${duplicates === 1 ? '' : 's'}`;
}
