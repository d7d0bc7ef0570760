import * as fc from 'fast-check';
import { compactPattern } from '../../../../lib/core/model/text/compact-pattern';
import { patternMatches } from '../../../../lib/rabbitmq/declarations/pattern';

it.each([
  [
    ['jobs.eu-1', 'jobs.eu-2', 'jobs.eu-3', 'jobs.us-1', 'jobs.us-2', 'jobs.us-3'],
    '^jobs\\.(?:eu|us)-[1-3]$',
  ],
  [['a', 'ab', 'ad'], '^a[bd]?$'],
  [['订', '订单'], '^订(?:单)?$'],
])('writes %j as %s', (names, pattern) => {
  expect(compactPattern(names)).toBe(pattern);
});

it('matches exactly its names, as text and as bytes', async () => {
  const name = fc.string({
    unit: fc.constantFrom(...Array.from('0129:AZ_abc.-]|^单😀')),
    minLength: 1,
    maxLength: 3,
  });
  const asBytes = (text: string): string => Buffer.from(text).toString('latin1');
  await fc.assert(
    fc.property(
      fc.array(name, { minLength: 1, maxLength: 300, size: 'max' }),
      fc.array(name, { minLength: 300 }),
      (names, others) => {
        const pattern = compactPattern(names);
        const all = [...names, ...others];
        const expected = all.filter((each) => names.includes(each));
        expect(all.filter((each) => patternMatches(pattern, each))).toEqual(expected);
        expect(all.filter((each) => new RegExp(asBytes(pattern)).test(asBytes(each)))).toEqual(expected);
      },
    ),
    { numRuns: 15 },
  );
});
