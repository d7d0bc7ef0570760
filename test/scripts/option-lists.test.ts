import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Prepares a checkout whose only product has `source`. Returns the product's lists, or the error message. */
function listsOf(source: string): string {
  const cwd = mkdtempSync(join(tmpdir(), 'option-lists-'));
  onTestFinished(() => {
    rmSync(cwd, { recursive: true });
  });
  mkdirSync(join(cwd, 'lib/product'), { recursive: true });
  writeFileSync(join(cwd, 'lib/product/base.ts'), 'export interface Base { name: string; gone: 1 }');
  writeFileSync(join(cwd, 'lib/product/cluster.ts'), `import { Base } from './base';\n${source}`);
  const prepare = join(__dirname, '../../scripts/prepare.mjs');
  const { status, stderr } = spawnSync(process.execPath, [prepare], { cwd, encoding: 'utf8' });
  return status === 0 ? readFileSync(join(cwd, 'lib/product/options.generated.ts'), 'utf8') : stderr;
}

describe('the lists of options of a new product', () => {
  it('have the members of the types that it names, with their kinds', () => {
    const lists = listsOf(`
      interface IPlatform { place(): void }
      class Version {}
      interface Props extends Omit<Base, 'gone'> {
        platform: IPlatform; version: Version; tls?: boolean; zones: readonly string[];
        tags?: Record<string, string>; mode?: 'a' | 'b'; either?: string | string[];
      }
      type End = { queue: string; vhost: string } | { vhost: string };
      use({ ...OPTIONS.Props }, OPTIONS.End);`);
    expect(lists.match(/'\w+': .*(?=,$)/gm)?.sort()).toEqual([
      "'either': true",
      "'mode': true",
      "'name': { ...kinds.TEXT, required: true }",
      "'platform': { ...kinds.PLATFORM, required: true }",
      "'queue': { ...kinds.TEXT, required: false }",
      "'tags': { ...kinds.OBJECT, required: false }",
      "'tls': { ...kinds.FLAG, required: false }",
      "'version': kinds.INSTANCE",
      "'vhost': { ...kinds.TEXT, required: true }",
      "'zones': { ...kinds.LIST, required: true }",
    ]);
  });

  it('are rejected for a type that it does not have', () => {
    expect(listsOf('use(OPTIONS.Prosp);')).toMatch(
      /OPTIONS.Prosp needs one type of that name in .*product, got 0/,
    );
  });
});
