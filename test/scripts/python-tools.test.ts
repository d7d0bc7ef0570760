import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../../scripts/load';

/** Stands in for Python, pip and uv. For `-m venv FOLDER` it records the folder and links to itself there. */
const PYTHON = `#!/bin/sh
[ "$2" = venv ] || exit 0
echo "$3" >>"$CREATED"
mkdir -p "$3/bin"
ln -s "$0" "$3/bin/python"
ln -s "$0" "$3/bin/uv"
`;

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokers-python-'));
  cpSync(join(ROOT, 'scripts'), join(folder, 'checkout/scripts'), { recursive: true });
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin/python3'), PYTHON, { mode: 0o755 });
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

/**
 * Asks for checkov in `checkout`, with Python in `bin`. Returns how many environments were created so far.
 */
function provide(checkout = 'checkout', bin = 'bin'): number {
  const module = JSON.stringify(join(folder, checkout, 'scripts/setup/python-tools.mjs'));
  const env = { PATH: `${join(folder, bin)}:/usr/bin:/bin`, CREATED: join(folder, 'created') };
  const code = `await (await import(${module})).provideCheckov()`;
  execFileSync(process.execPath, ['--input-type=module', '-e', code], { env });
  return readFileSync(env.CREATED, 'utf8').trim().split('\n').length;
}

describe('a virtual environment', () => {
  it('is created once', () => {
    expect([provide(), provide()]).toEqual([1, 1]);
  });

  it('is created again after the checkout was moved', () => {
    provide();
    renameSync(join(folder, 'checkout'), join(folder, 'moved'));
    expect(provide('moved')).toBe(2);
  });

  it('is created again after its Python was replaced by another', () => {
    provide();
    renameSync(join(folder, 'bin'), join(folder, 'newer'));
    expect(provide('checkout', 'newer')).toBe(2);
  });
});
