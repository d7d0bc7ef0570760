import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandResult, run } from '../../scripts/command';
import { ROOT } from '../docs/repository';

function lint(...options: readonly string[]): Promise<CommandResult> {
  return run(process.execPath, [join(ROOT, 'scripts/lint-python.mjs'), ...options]);
}

it('ruff and mypy find nothing in the Python files of the project', async () => {
  const { code, output } = await lint();
  expect(code, output).toBe(0);
});

it.each([
  ['an unused import', 'import os\n', 'F401'],
  ['a function without types', 'def same(value):\n  return value\n', 'no-untyped-def'],
])('a new file with %s fails', async (_, text, rule) => {
  const folder = mkdtempSync(join(tmpdir(), 'brokers-python-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, 'new-node.py'), text);
  const { code, output } = await lint('--folder', folder);
  expect(output).toContain(rule);
  expect(code).toBe(1);
});
