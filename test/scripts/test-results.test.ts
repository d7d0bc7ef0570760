import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT, load } from '../../scripts/load';

interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly reasons: readonly string[];
}

let folder: string;

beforeEach(() => {
  mkdirSync(join(ROOT, '.setup'), { recursive: true });
  folder = mkdtempSync(join(ROOT, '.setup', 'results-'));
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

/** Runs the real vitest on these files, and returns the counted results. */
async function count(files: Record<string, string>): Promise<Counts> {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  writeFileSync(
    join(folder, 'vitest.config.mjs'),
    'export default { test: { globals: true, include: ["*.spec.mjs"] } };',
  );
  const report = join(folder, 'report.json');
  const { status } = spawnSync(
    process.execPath,
    [
      join(ROOT, 'node_modules/vitest/vitest.mjs'),
      'run',
      '--root',
      folder,
      '--reporter=json',
      `--outputFile=${report}`,
    ],
    { env: { PATH: process.env['PATH'] } },
  );
  return countText(readFileSync(report, 'utf8'), status);
}

async function countText(json: string, code: number | null): Promise<Counts> {
  const module = await load<{ countResults(json: string, code: number | null): Counts }>('test-results');
  return module.countResults(json, code);
}

describe('numbers of a test run', () => {
  it('count what is skipped or cannot be loaded as failed', async () => {
    const counts = await count({
      'mixed.spec.mjs': `
        it('passes', () => {});
        it('fails', () => { throw new Error('no'); });
        it.runIf(false)('is skipped', () => {});
        it('is planned');`,
      'broken.spec.mjs': `import './nowhere.mjs';`,
      'hook.spec.mjs': `
        afterAll(() => { throw new Error('leftovers'); });
        it('passes', () => {});`,
    });
    expect(counts).toMatchObject({ passed: 2, failed: 5 });
    expect(counts.reasons.join('\n')).toMatch(/is skipped was not run/);
    expect(counts.reasons.join('\n')).toMatch(/nowhere\.mjs/);
  });

  it('report the end of the first failure of a file, without its stack', async () => {
    const { reasons } = await count({
      'deploy.spec.mjs': `
        it('deploys', () => { throw new Error('plan '.repeat(1000) + '\\n\\x1b[31mno space left\\x1b[0m\\n  on device'); });
        it('changes', () => { throw new Error('nothing was deployed'); });`,
    });
    expect(reasons).toEqual([
      expect.stringMatching(/^deploys \(and 1 more there\): ….{400,}plan no space left on device$/),
    ]);
  });

  it('count an error outside of the tests', async () => {
    const counts = await count({
      'late.spec.mjs': `it('passes', () => { setTimeout(() => { throw new Error('late'); }, 0); return new Promise((done) => setTimeout(done, 50)); });`,
    });
    expect(counts).toMatchObject({ passed: 1, failed: 1 });
  });

  it('are all good when all pass', async () => {
    expect(await count({ 'good.spec.mjs': `it('passes', () => {});` })).toEqual({
      passed: 1,
      failed: 0,
      reasons: [],
    });
  });

  it('fail when there is no test', async () => {
    expect(await countText('{"testResults":[]}', 0)).toMatchObject({ passed: 0, failed: 1 });
  });

  it.each(['', '{"testRes'])('fail when the report is missing or cut off: %j', async (json) => {
    expect(await countText(json, 137)).toMatchObject({ passed: 0, failed: 1 });
  });
});

describe('seconds of a test run', () => {
  const results = [
    { seconds: { 'test/docs/texts.test.ts': 0.3, 'test/core/secret.test.ts': 2.6 } },
    { seconds: { 'test/gone.test.ts': 5, 'test/e2e/prod.test.ts': 386.2 } },
  ];
  const times = () =>
    load<{
      slowest: (of: typeof results, most?: number) => readonly string[];
      withTimes: (json: string, of: typeof results) => string;
    }>('test-results');

  it('are reported for the slowest files first, and not for those that take none', async () => {
    const { slowest } = await times();
    expect(slowest(results)).toEqual([
      '    386  test/e2e/prod.test.ts',
      '      5  test/gone.test.ts',
      '      3  test/core/secret.test.ts',
    ]);
    expect(slowest(results, 1)).toEqual(['    386  test/e2e/prod.test.ts']);
  });

  it('are kept beside those of files that did not run, unless these are gone', async () => {
    const { withTimes } = await times();
    const before = JSON.stringify({
      'test/e2e/prod.test.ts': 1,
      'test/e2e/scan.test.ts': 7,
      'test/old.ts': 9,
    });
    expect(JSON.parse(withTimes(before, results))).toEqual({
      'test/e2e/prod.test.ts': 386,
      'test/e2e/scan.test.ts': 7,
      'test/core/secret.test.ts': 3,
    });
  });
});
