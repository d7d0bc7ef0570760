import { setImmediate } from 'node:timers/promises';
import { loadSuites, TestFile } from './test-files';

interface Schedule {
  readonly batchesOf: (files: readonly TestFile[]) => TestFile[][];
  readonly secondsFor: (files: readonly TestFile[]) => number;
  readonly roughly: (seconds: number) => string;
  readonly runBatch: (
    batch: readonly TestFile[],
    run: (file: TestFile) => Promise<void>,
    isReady: (file: TestFile) => boolean,
  ) => Promise<void>;
}

function file(path: string, differences: Partial<TestFile> = {}): TestFile {
  return {
    path,
    suite: 'ci',
    alone: false,
    needs: 'basic',
    frugal: false,
    seconds: 30,
    measured: true,
    ...differences,
  };
}

const schedule = (): Promise<Schedule> => loadSuites('schedule');

describe('the schedule', () => {
  it('gives a file that runs alone a batch of its own, and keeps suites apart', async () => {
    const files = [
      file('a', { alone: true }),
      file('b'),
      file('c', { suite: 'quick' }),
      file('d'),
      file('e', { alone: true }),
      ...['f', 'g'].map((path) => file(path, { alone: true, together: true })),
    ];
    const batches = (await schedule()).batchesOf(files);
    expect(batches.map((batch) => batch.map(({ path }) => path).join(''))).toEqual([
      'c',
      'bd',
      'fg',
      'a',
      'e',
    ]);
  });

  it('starts three files: the longest, and two whose images are there', async () => {
    const batch = [
      file('a', { needs: 'images' }),
      file('b', { needs: 'images' }),
      file('c'),
      file('d'),
      file('e'),
    ];
    const started: string[] = [];
    const all = (await schedule()).runBatch(
      batch,
      async ({ path }) => {
        started.push(path);
        await setImmediate();
      },
      ({ needs }) => needs === 'basic',
    );
    expect(started).toEqual(['a', 'c', 'd']);
    await all;
    expect(started.sort()).toEqual(['a', 'b', 'c', 'd', 'e']);
  });

  it('estimates a batch by its longest file or by a third of all, and adds the others', async () => {
    const { secondsFor } = await schedule();
    const six = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => file(name));
    expect(secondsFor(six)).toBe(60);
    expect(secondsFor([...six, file('g', { seconds: 500 }), file('h', { alone: true })])).toBe(530);
  });

  it('rounds times', async () => {
    const { roughly } = await schedule();
    expect([40.2, 1020, 11_500].map(roughly)).toEqual(['40 s', '17 min', '3.2 h']);
  });
});
