import { describe, expect, it } from 'vitest';
import { givenProperties } from '../../../../lib/core/config/given-properties';
import { renderProperties } from '../../../../lib/core/config/properties';
import { ValidationError } from '../../../../lib/core/model/errors';
import { Problems } from '../../../../lib/core/model/options/problem-collector';
import { problemsIn } from '../../../../lib/core/model/options/problems';

function reject(problem: string): never {
  throw new ValidationError('it', problem);
}

function messageOf(work: (rejections: Problems) => unknown): string {
  return problemsIn(() => Problems.gather('it', work)).join();
}

describe('Problems', () => {
  it('returns the result when there is no problem', () => {
    expect(Problems.gather('it', (rejections) => rejections.checkEach([1, 2], (n) => 2 * n))).toEqual([2, 4]);
  });

  it('reports a single problem as an ordinary error', () => {
    expect(messageOf((rejections) => rejections.checkEach(['a', 'a'], reject))).toBe('it: a');
  });

  it('lists the problems of nested collectors and the final error, flattened and in order', () => {
    const message = messageOf((rejections) => {
      rejections.add('a');
      rejections.attempt(() => Problems.gather('it', (inner) => inner.checkEach(['b', 'c'], reject)));
      throw new ValidationError('other', 'd');
    });
    expect(message).toBe('it: 4 problems:\n  - a\n  - b\n  - c\n  - other: d');
  });

  it('stays short, and keeps both ends of a long message', () => {
    const problems = Array.from({ length: 100 }, (_, n) => `rule ${n} ${'x'.repeat(600)}: way out`);
    const lines = messageOf((rejections) => rejections.checkEach(problems, reject)).split('\n');
    expect(lines).toHaveLength(42);
    expect(lines[1]).toMatch(/^ {2}- rule 0 x{243} … x{241}: way out$/);
    expect(lines.at(-1)).toBe('  and 60 more');
  });

  it('lets other errors through', () => {
    expect(() =>
      Problems.gather('it', (rejections) => rejections.attempt(() => String(JSON.parse('{')))),
    ).toThrow(SyntaxError);
  });
});

describe('properties', () => {
  it('are reported in one error, from parsing to rendering', () => {
    const message = messageOf((rejections) => {
      const given = givenProperties(rejections, 'settings', { 'a b': 1, port: 2 }, [
        'oops',
        'x=1',
        'x=2',
        'id=7',
      ]);
      return renderProperties(rejections, { port: 1, id: 7 }, given);
    });
    expect(message.split('\n  - ').slice(1)).toEqual([
      expect.stringContaining('got "oops"'),
      expect.stringContaining('got "a b"'),
      expect.stringContaining('got "x=1" and "x=2"'),
      expect.stringContaining('must not contradict "port=1"'),
    ]);
  });

  it('may have hyphens in their names', () => {
    const given = givenProperties('it', 'settings', { 'scram-sha-512.a': 1 }, ['scram-sha-512.b=2']);
    expect(renderProperties('it', {}, given)).toBe('scram-sha-512.a=1\nscram-sha-512.b=2\n');
  });
});
