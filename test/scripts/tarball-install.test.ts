import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../../scripts/load';

const PACKAGES = {
  '': { name: 'root' },
  'node_modules/@scope/one': { version: '1.0.0', integrity: 'sha512-a' },
  'node_modules/@scope/one/node_modules/two': { version: '2.0.0', integrity: 'sha512-b' },
  'node_modules/alias': { name: 'three', version: '3.0.0', integrity: 'sha512-c' },
  'node_modules/workspace': { resolved: 'workspace', link: true },
};
let checkout: string;

beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), 'brokers-tarballs-'));
  cpSync(join(ROOT, 'scripts'), join(checkout, 'scripts'), { recursive: true });
  for (const folder of ['bin', 'node_modules/old']) mkdirSync(join(checkout, folder), { recursive: true });
  writeFileSync(join(checkout, 'package.json'), '{}');
  writeFileSync(join(checkout, 'package-lock.json'), JSON.stringify({ packages: PACKAGES }));
});

afterEach(() => {
  rmSync(checkout, { recursive: true });
});

/** Installs with an `npm` whose `ci` keeps the lockfile in node_modules and ends with `code`. */
function install(code: number): string {
  const script = `#!/bin/sh
    [ "$1" = ci ] || exec echo https://registry.example.com/npm/
    mkdir node_modules && cp package-lock.json node_modules && exit ${code}`;
  writeFileSync(join(checkout, 'bin/npm'), script, { mode: 0o755 });
  const module = join(checkout, 'scripts/setup/tarball-install.mjs');
  const program = `console.log(await (await import('${module}')).installFromTarballs())`;
  const env = { PATH: `${join(checkout, 'bin')}:/usr/bin:/bin` };
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { env });
  return `${String(stdout)}${String(stderr)}`.trim();
}

function packagesIn(folder: string): Readonly<Record<string, { readonly resolved?: string }>> {
  const text = readFileSync(join(checkout, folder, 'package-lock.json'), 'utf8');
  return (JSON.parse(text) as { packages: Record<string, object> }).packages;
}

describe('packages from their tarballs', () => {
  it("come from npm's registry, replace the previous ones, and leave the lockfile as it is", () => {
    expect(install(0)).toBe('true');
    expect(Object.values(packagesIn('node_modules')).map(({ resolved }) => resolved)).toEqual([
      undefined,
      'https://registry.example.com/npm/@scope/one/-/one-1.0.0.tgz',
      'https://registry.example.com/npm/two/-/two-2.0.0.tgz',
      'https://registry.example.com/npm/three/-/three-3.0.0.tgz',
      'workspace',
    ]);
    expect(existsSync(join(checkout, 'node_modules/old'))).toBe(false);
    expect(packagesIn('')).toEqual(PACKAGES);
  });

  it('change nothing where the registry keeps them elsewhere', () => {
    expect(install(1)).toBe('false');
    expect(existsSync(join(checkout, 'node_modules/old'))).toBe(true);
    expect(existsSync(join(checkout, '.setup/work/packages'))).toBe(false);
  });
});
