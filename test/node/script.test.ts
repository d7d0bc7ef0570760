import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { pythonScript } from '../../lib/core/node/script';
import { run } from '../../scripts/command';

const FOLDER = join(__dirname, '../../lib');
const scripts = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.py'))
  .map((path) => basename(path, '.py'));

it.each(scripts)('%s is installed without what is for readers alone, and is still Python', async (name) => {
  const { text } = pythonScript(name);
  expect(text).not.toMatch(/"""|\n *# /);
  const { code, output } = await run('python3', [
    '-c',
    'compile(__import__("sys").argv[1], "", "exec")',
    text,
  ]);
  expect(code, output).toBe(0);
});
