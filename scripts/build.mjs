// Compiles the project into dist/ and copies the node scripts next to the code that reads them.
// Every cdktf command does this first, so the compiler is loaded only when a source has changed.
// With --package it compiles only lib/, without the type check, and needs no package of tools/.
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { renderLicenses } from './bundled-licenses.mjs';
import { embedBindings } from './embed-bindings.mjs';

process.chdir(dirname(import.meta.dirname));
/** Written after a successful build. */
const STAMP = 'dist/.compiled';
const { include } = createRequire(import.meta.url)('../tsconfig.json');
const COMPILER = 'node_modules/@typescript/native/bin/tsc';
const IS_PACKAGE = process.argv.includes('--package');
const SOURCES = [...include, 'tsconfig.json', 'package-lock.json', 'providers'];

const compiledAt = statSync(STAMP, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;

/** Returns whether anything in `path` changed since the last build. A removed file changes its folder. */
function hasChanged(path) {
  const status = statSync(path, { throwIfNoEntry: false });
  if (status === undefined || status.mtimeMs > compiledAt) return true;
  return status.isDirectory() && readdirSync(path).some((name) => hasChanged(join(path, name)));
}

/** @param force whether the compiler writes all files, not only those whose sources changed */
async function compile(force) {
  if (['lib', 'scripts/option-lists.mjs', 'scripts/plain-options.mjs'].some(hasChanged)) {
    const { writeOptionLists } = await import('./option-lists.mjs');
    writeOptionLists('lib');
  }
  const started = new Date();
  const command = [COMPILER, '-b', IS_PACKAGE ? 'tsconfig.package.json' : '.', ...(force ? ['--force'] : [])];
  const { status } = spawnSync(process.execPath, command, { stdio: 'inherit' });
  // The compiler writes nothing on errors, so the previous output is still consistent.
  if (status !== 0) return status ?? 1;
  // Delete output whose source was removed. Otherwise it would still be packaged and run.
  for (const path of readdirSync('dist', { recursive: true })) {
    const source = path.replace(/(\.d)?\.(ts|js)$/, '.ts');
    const isStray = /\.(ts|js|sh|pl|py|erl|script|java|css)$/.test(path) && !existsSync(source);
    if (isStray && !path.startsWith('node_modules')) rmSync(join('dist', path));
  }
  embedBindings();
  const { bundleLibraries } = await import('./bundle-libraries.mts');
  const bundled = [...(await bundleAgents()), ...(await bundleLibraries())];
  writeFileSync('dist/LICENSES.txt', renderLicenses(bundled));
  (await import('./lazy-index.mjs')).writeLazyIndex('lib/index.ts', 'dist/lib/index.js');
  cpSync('lib', 'dist/lib', { recursive: true, filter: (path) => !path.endsWith('.ts') });
  if (IS_PACKAGE) return 0;
  // Date the stamp to the start, so that files changed during compilation are compiled next time.
  writeFileSync(STAMP, '');
  utimesSync(STAMP, started, started);
  return 0;
}

/**
 * Bundles each platform's agent with its imports and scripts, because only the agent's folder is copied next
 * to a synthesised stack.
 */
async function bundleAgents() {
  const { build } = await import('rolldown');
  const agents = readdirSync('lib').map((folder) => `lib/${folder}/agent/main`);
  const scripts = readdirSync('lib', { recursive: true })
    .filter((path) => /agent[/\\]scripts[/\\]/.test(path))
    .sort()
    .map((path) => [basename(path), readFileSync(join('lib', path), 'utf8')]);
  const define = { AGENT_SCRIPTS: JSON.stringify(Object.fromEntries(scripts)) };
  const modules = [];
  for (const agent of agents.filter((path) => existsSync(`${path}.ts`))) {
    const { output } = await build({
      input: `${agent}.ts`,
      platform: 'node',
      // `debug` loads it if it is installed, so the bundle would depend on whether tools/ is.
      external: ['supports-color'],
      transform: { define },
      output: { file: `dist/${agent}.js`, format: 'cjs' },
      logLevel: 'warn',
    });
    modules.push(...output[0].moduleIds);
    // Without it, Node.js would load the copy as an ES module in a project with "type": "module".
    writeFileSync(join('dist', dirname(agent), 'package.json'), '{ "type": "commonjs" }\n');
  }
  return modules;
}

// If this script changed, rebuild everything: its previous version may have overwritten compiler output.
if (SOURCES.some(hasChanged)) process.exitCode = await compile(hasChanged('scripts/build.mjs'));
