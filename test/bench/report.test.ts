import { Figure, isKept, Part, partAsText, ratio } from '../../bench/report';

const figure = (value: number, bound: NonNullable<Figure['bound']>): Figure => ({
  what: 'ratio',
  value,
  bound,
});

const part = (title: string, value: number): Part => ({
  title,
  method: ['How.'],
  programs: ['Program 1.0'],
  measurements: [{ what: 'ours', unit: 's', values: [1, 3, 2] }],
  figures: [figure(value, { atMost: 1.5 })],
  remarks: [],
});

describe('isKept', () => {
  it('takes a bound as it is written', () => {
    expect(isKept(figure(1.25, { atMost: 1.25 }))).toBe(true);
    expect(isKept(figure(1.251, { atMost: 1.25 }))).toBe(false);
    expect(isKept(figure(0.97, { atLeast: 0.97 }))).toBe(true);
    expect(isKept(figure(0.969, { atLeast: 0.97 }))).toBe(false);
  });

  it('has nothing against a figure without a bound', () => {
    expect(isKept({ what: 'ratio', value: 9 })).toBe(true);
  });
});

describe('ratio', () => {
  const of = (ours: number[], theirs: number[]): string =>
    partAsText({ ...part('Title', 1), figures: [ratio('ratio', ours, theirs, { atMost: 1.5 })] });

  it('is that of the medians, with that of each round beside it', () => {
    const { value, rounds } = ratio('ratio', [10, 12, 40], [10, 10, 20]);
    expect(value).toBeCloseTo(1.2);
    expect(rounds).toEqual([1, 1.2, 2]);
  });

  it('is reported as unclear when the rounds lie on both sides of the bound', () => {
    expect(of([10, 12, 40], [10, 10, 20])).toContain(
      '1.00 to 2.00  at most 1.5  kept (kept in 2 of 3 rounds)',
    );
    expect(of([10, 12, 14], [10, 10, 10])).toMatch(/1\.00 to 1\.40 {2}at most 1\.5 {2}kept$/m);
    expect(of([20, 18, 22], [10, 10, 10])).toMatch(/MISSED$/m);
  });
});
