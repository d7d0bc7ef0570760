import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The output of decision_table.py. */
interface Outcome {
  /** The title of each case, and what is wrong with its result. */
  readonly cases: readonly (readonly [string, string])[];
  /** For each inverted condition, whether any case failed. */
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
