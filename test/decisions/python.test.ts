import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Describes what decision_table.py prints. */
interface Outcome {
  /** Has the title of each case, and what is wrong with its result. */
  readonly cases: readonly (readonly [string, string])[];
  /** Reports for each inverted condition whether a case has failed. */
  readonly noticed: Readonly<Record<string, boolean>>;
}

const MODULES = readdirSync(__dirname).flatMap((file) => /^(\w+)_cases\.py$/.exec(file)?.[1] ?? []);

describe.each(MODULES)('%s', (name) => {
  const source = join(__dirname, '../../lib', name.replace(/_.*/, ''), `node/${name}.py`);
  const printed = execFileSync('python3', ['-B', join(__dirname, 'decision_table.py'), source]);
  const { cases, noticed } = JSON.parse(printed.toString()) as Outcome;

  it.each(cases)('%s', (_, problem) => {
    expect(problem).toBe('');
  });

  it('has a case that fails for each inverted condition', () => {
    expect(Object.values(noticed)).toContain(true);
    expect(Object.keys(noticed).filter((change) => noticed[change] === false)).toEqual([]);
  });
});
