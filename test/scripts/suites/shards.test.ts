import { loadSuites, TestFile, testFiles } from './test-files';

interface Shards {
  readonly filesOfShard: (files: readonly TestFile[], shard: { number: number; count: number }) => TestFile[];
}

it.each([1, 4, 7])('gives each file to one of %i shards, which take about equally long', async (count) => {
  const { filesOfShard } = await loadSuites<Shards>('shards');
  const { secondsFor } = await loadSuites<{ secondsFor: (files: readonly TestFile[]) => number }>('schedule');
  const files = await testFiles();
  const shards = Array.from({ length: count }, (_, index) =>
    filesOfShard(files, { number: index + 1, count }),
  );
  const pathsOf = (some: readonly TestFile[]) => some.map(({ path }) => path).sort();
  expect(pathsOf(shards.flat())).toEqual(pathsOf(files));
  expect(Math.max(...shards.map(secondsFor))).toBeLessThan((1.2 * secondsFor(files)) / count);
});
