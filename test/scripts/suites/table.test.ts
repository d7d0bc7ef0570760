import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PRODUCTS } from '../../../lib/environments/products/adapters';
import { ROOT } from '../../docs/repository';
import { ScratchRepository } from './scratch-repository';
import { loadSuites, TestFile, testFiles } from './test-files';

/** Lists the files whose text matches. Fails for a file of the table that does not exist. */
async function filesWith(pattern: RegExp): Promise<readonly TestFile[]> {
  const files = (await testFiles()).filter(({ path }) =>
    pattern.test(readFileSync(join(ROOT, path), 'utf8')),
  );
  expect(files.length).toBeGreaterThan(5);
  return files;
}

describe('the table of suites', () => {
  it("keeps each product's life cycle, the package, prod and the linters in CI", async () => {
    const inCi = (await testFiles()).filter(({ suite }) => suite === 'ci').map(({ path }) => path);
    expect(inCi).toEqual(
      expect.arrayContaining([
        ...Object.keys(PRODUCTS).map((name) => `test/e2e/life-cycle/${name}.test.ts`),
        'test/e2e/prod.test.ts',
        ...['shell-scripts', 'python-scripts', 'rust-coreutils', 'workflows'].map(
          (name) => `test/parsers/${name}.test.ts`,
        ),
        'test/package/package.test.ts',
      ]),
    );
  });

  it('lets a file run alone, as a soak test, if it holds a wait against a promise', async () => {
    const bounded = await filesWith(/\bbroken\(|import .*\bexpectServed\b/);
    expect(bounded.filter(({ load, suite }) => load !== 'alone' || suite !== 'soak')).toEqual([]);
  });

  it('lists only slow unit tests that exist', async () => {
    const lists =
      await loadSuites<Record<'SLOW_UNIT' | 'NIGHTLY_UNIT', readonly string[]>>('slow-unit-tests');
    expect(
      [...lists.SLOW_UNIT, ...lists.NIGHTLY_UNIT].filter((path) => !existsSync(join(ROOT, path))),
    ).toEqual([]);
  });

  it('knows the files that read a page', async () => {
    const { READS_DOCUMENTATION } = await loadSuites<{ READS_DOCUMENTATION: RegExp }>('table');
    const readers = await filesWith(/['/](README|docs\/[\w-]+)\.md'|[rR]eadme\w*\(/);
    expect(readers.map(({ path }) => path).filter((path) => !READS_DOCUMENTATION.test(path))).toEqual([]);
  });
});

describe('a checkout that differs from the table', () => {
  const filesOf = (): ReturnType<typeof testFiles> =>
    testFiles(new ScratchRepository({ 'test/seconds.json': '{}', 'test/e2e/new/thing.test.ts': '' }).root);

  it('runs a new file as a cluster in --all', async () => {
    expect((await filesOf()).filter(({ suite }) => !['quick', 'ci'].includes(suite))).toEqual([
      { path: 'test/e2e/new/thing.test.ts', suite: 'all', load: 'cluster', seconds: 180, measured: false },
    ]);
  });

  it('still asks for a file of CI that is gone', async () => {
    expect((await filesOf()).map(({ path }) => path)).toContain('test/e2e/prod.test.ts');
  });
});
