import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** What decision_table.py prints for a table. */
interface Outcome {
  readonly name: string;
  /** The title of each case, and what is wrong with its result. */
  readonly cases: readonly (readonly [string, string])[];
  /** The number of conditions that were inverted. */
  readonly inverted: number;
  /** The positions of those for which no case failed. */
  readonly unnoticed: readonly string[];
}

const TABLES = readdirSync(__dirname).flatMap((file) => /^(\w+)_cases\.py$/.exec(file)?.[1] ?? []);
const printed = execFileSync('python3', ['-B', join(__dirname, 'decision_table.py'), ...TABLES]);

describe.each(JSON.parse(printed.toString()) as Outcome[])('$name', ({ cases, inverted, unnoticed }) => {
  it.each(cases)('%s', (_, problem) => {
    expect(problem).toBe('');
  });

  it('has a case that fails for each inverted condition', () => {
    expect(inverted).toBeGreaterThan(0);
    expect(unnoticed).toEqual([]);
  });
});
