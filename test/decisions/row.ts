/** One case of a decision. `effects` lists all changes that it makes, and `message` is a part of its output. */
export type Row<Facts> = readonly [
  title: string,
  facts: Facts,
  code: number,
  effects: string,
  message?: string,
];

export interface Outcome {
  readonly code: number | null;
  readonly effects: readonly string[];
  readonly output: string;
}

export function expectOutcome(outcome: Outcome, [, , code, effects, message = '']: Row<unknown>): void {
  expect([outcome.code, outcome.effects.join(', ')], outcome.output).toEqual([code, effects]);
  expect(outcome.output).toContain(message);
}
