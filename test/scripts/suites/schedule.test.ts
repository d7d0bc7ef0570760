import { setImmediate } from 'node:timers/promises';
import { loadSuites, TestFile } from './test-files';

interface Schedule {
  readonly secondsFor: (files: readonly TestFile[]) => number;
  readonly roughly: (seconds: number) => string;
  readonly runAll: (
    files: readonly TestFile[],
    run: (file: TestFile) => Promise<void>,
    clean: () => Promise<void>,
  ) => Promise<void>;
}

const schedule = (): Promise<Schedule> => loadSuites('schedule');
/** Creates a file of 30 s for each load in the string. */
const filesOf = (loads: string): TestFile[] =>
  loads
    .split(' ')
    .map((load, index) => ({ path: String(index), suite: 'all', load, seconds: 30, measured: true }));

describe('the schedule', () => {
  it('runs at most two files and one heavy file at a time, and nothing beside a timed one', async () => {
    const files = filesOf('alone cluster cluster heavy light heavy cluster alone light');
    const running = new Set<TestFile>();
    const moments: string[] = [];
    const run = async (file: TestFile): Promise<void> => {
      moments.push(
        [...running.add(file)]
          .map(({ load }) => load)
          .sort()
          .join(' '),
      );
      await setImmediate();
      running.delete(file);
    };
    await (await schedule()).runAll(files, run, () => Promise.resolve());
    expect(moments).toHaveLength(files.length);
    expect(moments).toContain('cluster heavy');
    expect(moments.filter((loads) => /heavy heavy|\w+ \w+ \w|alone ./.test(loads))).toEqual([]);
    expect(moments.slice(-2)).toEqual(['alone', 'alone']);
  });

  it.each([
    ['light light light light light light', 90],
    ['cluster cluster cluster light', 60],
    ['heavy heavy heavy cluster', 90],
    ['heavy cluster light alone', 90],
  ])('estimates %s at %i s', async (loads, seconds) => {
    expect((await schedule()).secondsFor(filesOf(loads))).toBe(seconds);
  });

  it('rounds times', async () => {
    const { roughly } = await schedule();
    expect([40.2, 1020, 11_500].map(roughly)).toEqual(['40 s', '17 min', '3.2 h']);
  });
});
