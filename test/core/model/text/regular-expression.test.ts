import * as fc from 'fast-check';
import {
  escapePattern,
  exactPattern,
  exactTexts,
  requiredTexts,
} from '../../../../lib/core/model/text/regular-expression';
import { patternMatches, patternProblem } from '../../../../lib/rabbitmq/declarations/pattern';

describe('a pattern of names', () => {
  it('matches exactly those names, whatever characters they contain', async () => {
    const name = fc.string({ unit: 'grapheme-ascii', minLength: 1, maxLength: 12 });
    await fc.assert(
      fc.property(fc.array(name, { minLength: 1, maxLength: 3 }), name, (names, other) => {
        const pattern = exactPattern(names);
        expect(patternProblem(pattern)).toBeUndefined();
        for (const each of names) expect(patternMatches(pattern, each)).toBe(true);
        expect(patternMatches(pattern, other)).toBe(names.includes(other));
        expect(exactTexts(pattern)).toEqual(names);
        expect(new RegExp(pattern).test(`${names[0] ?? ''}x`)).toBe(names.includes(`${names[0] ?? ''}x`));
      }),
    );
  });

  it('can be converted back to its names', () => {
    for (const names of [['a\\', 'b|c'], ['(?:a|b)'], ['a', 'b']])
      expect(exactTexts(exactPattern(names))).toEqual(names);
    expect(exactTexts('^orders')).toBeUndefined();
  });

  it('is the name itself if it has no special characters', () => {
    expect(exactPattern(['orders-1_a:b/c'])).toBe('^orders-1_a:b/c$');
    expect(escapePattern('a+b.c')).toBe('a\\+b\\.c');
  });
});

it.each([
  ['^jobs\\.v\\d+\\.eu$', ['jobs.v', '.eu']],
  ['^jobs.v', ['jobs', 'v']],
  ['^jobs?', ['job']],
  ['^jobs\\.*', ['jobs']],
  ['^jobs{0,1}x+?y', ['job', 'y']],
  ['^(?!amq\\.)订单(a|(b)c)[x\\]y]z', ['订单', 'z']],
  ['^jobs|mail', []],
  ['(?i)jobs', []],
])('all matches of %s contain %j', (pattern, texts) => {
  expect(requiredTexts(pattern)).toEqual(texts);
});
