import { secondsLeft } from '../time-left';

const ended = (expected: number, spent: number) => ({ expected, spent, ended: true });
const open = (expected: number, spent?: number) => ({ expected, spent, ended: false });

describe('the time that a run has left', () => {
  it.each([
    ['is shared by the files that run side by side', [open(30, 10), open(30, 10), open(20), open(20)], 40],
    ['is that of the longest file at least', [open(100, 10), open(20, 10)], 90],
    ['grows on a slower machine', [ended(10, 20), open(70, 80)], 60],
    ['shrinks on a faster machine', [ended(10, 5), open(100, 10)], 40],
    ['grows while a file is overdue', [open(10, 30), open(50, 30)], 120],
  ])('%s', (_, files, seconds) => {
    expect(secondsLeft(files)).toBe(seconds);
  });
});
