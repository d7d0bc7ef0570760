import { isDeepStrictEqual } from 'node:util';
import { keepingLast } from '../../../lib/core/model/last-answer';

describe('an answer that is kept', () => {
  it('is made anew for another object only, also for one that looks the same', () => {
    const asked: object[] = [];
    const answer = keepingLast((input: object) => asked.push(input));
    const [one, other] = [{}, {}];
    expect([one, one, other, other, one].map((input) => answer(input))).toEqual([1, 1, 2, 2, 3]);
  });

  it('is made anew for what the comparison takes for another', () => {
    const asked: object[] = [];
    const answer = keepingLast((input: object) => asked.push(input), isDeepStrictEqual);
    expect([{ a: 1 }, { a: 1 }, { a: 2 }].map((input) => answer(input))).toEqual([1, 1, 2]);
  });
});
