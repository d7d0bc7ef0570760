// Compiles the project into dist/ and puts the scripts of the nodes beside the code that reads them. Every cdktf command
// does this first, so it looks at the times of the sources before it loads the compiler.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
/** Written when everything compiled. */
const STAMP = 'dist/.compiled';
const { include } = createRequire(import.meta.url)('../tsconfig.json');
const COMPILER = 'node_modules/@typescript/native/bin/tsc';
const SOURCES = [...include, 'tsconfig.json', 'package-lock.json', 'scripts/build.mjs'];

const compiledAt = statSync(STAMP, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;

/** Tells whether anything in `path` changed since the last build. A removed file changes its folder. */
function hasChanged(path) {
  const status = statSync(path, { throwIfNoEntry: false });
  if (status === undefined || status.mtimeMs > compiledAt) return true;
  return status.isDirectory() && readdirSync(path).some((name) => hasChanged(join(path, name)));
}

async function compile() {
  rmSync(STAMP, { force: true });
  if (['lib', 'scripts/option-lists.mjs'].some(hasChanged)) {
    const { writeOptionLists } = await import('./option-lists.mjs');
    writeOptionLists('lib');
  }
  const started = new Date();
  const { status } = spawnSync(process.execPath, [COMPILER, '-b'], { stdio: 'inherit' });
  // Nothing was written then, and what is there from before belongs together.
  if (status !== 0) return status ?? 1;
  // What was compiled from a source that is gone would otherwise be packed and run for ever.
  for (const path of readdirSync('dist', { recursive: true })) {
    const source = path.replace(/(\.d)?\.(ts|js)$/, '.ts');
    if (/\.(ts|js|sh|py)$/.test(path) && !existsSync(source)) rmSync(join('dist', path));
  }
  await bundleAgents();
  await bundleModules();
  cpSync('lib', 'dist/lib', { recursive: true, filter: (path) => !path.endsWith('.ts') });
  // What changed while the compiler ran is compiled the next time.
  writeFileSync(STAMP, '');
  utimesSync(STAMP, started, started);
  return 0;
}

/** Folders of the agents: of each, a hash of what is in it stands in every stack that has it. */
const AGENTS = ['lib/docker/agent', 'lib/alicloud/agent'];
/** Folders that no synth loads: they stay as the compiler makes them. */
const APART = [...AGENTS, 'lib/rollout/agent', 'lib/rollout/status'];

/** One file of each agent and all that it imports: only its folder is copied beside a synthesised stack. */
async function bundleAgents() {
  const { build } = await import('rolldown');
  for (const folder of AGENTS) {
    await build({
      input: `${folder}/main.ts`,
      platform: 'node',
      output: { file: `dist/${folder}/main.js`, format: 'cjs' },
      logLevel: 'warn',
    });
  }
}

/**
 * What is loaded together, in one file: a synth would else spend a tenth of its time on finding and opening modules. A
 * module is in the first bundle that it or whoever imports it belongs to. Its own file then only names the bundle that it
 * is in, so that every way to a module leads to the same one (docs/decisions/0012-modules-in-bundles.md).
 */
const BUNDLES = [
  { name: 'lib/core/shared', test: /\/lib\/(?:(?:core|proxy|rabbitmq|rollout\/delivery)\/|deprecated\.ts)/ },
  { name: 'lib/rocketmq-cluster', test: /\/lib\/rocketmq\// },
  { name: 'lib/docker-engine', test: /\/lib\/docker\// },
  { name: 'lib/alibaba-cloud', test: /\/lib\/alicloud\// },
  { name: 'lib/more', test: /\/lib\/(?:diagram|rollout)\// },
  { name: 'stacks/both-platforms', test: /\/stacks\/(?:architectures\/|images\.ts$)/ },
  { name: 'stacks/docker', test: /\/stacks\/local\.ts$/ },
  { name: 'stacks/ecs', test: /\/stacks\/(?:prod|environments)\.ts$/ },
];

/** Gives out names of bundles as they are: a getter for each, hundreds of them, takes longer to load and guards against nothing here. */
function exportPlainly(files) {
  const getter =
    /Object\.defineProperty\(exports, "([\w$]+)", \{\s+enumerable: true,\s+get: function\(\) \{\s+return ([\w$]+);\s+\}\s+\}\);/g;
  for (const file of files.filter(({ type }) => type === 'chunk'))
    file.code = file.code.replace(getter, 'exports.$1 = $2;');
}

/** The library and the stacks, but for the agents. */
async function bundleModules() {
  const { build } = await import('rolldown');
  const modules = ['lib', 'stacks']
    .flatMap((folder) => readdirSync(folder, { recursive: true }).map((path) => `${folder}/${path}`))
    .filter((path) => path.endsWith('.ts') && !APART.some((folder) => path.startsWith(`${folder}/`)));
  await build({
    input: Object.fromEntries(modules.map((path) => [path.replace(/\.ts$/, ''), path])),
    platform: 'node',
    external: (name) => /^[^./]/.test(name) && name !== 'valibot',
    plugins: [{ name: 'plain-exports', generateBundle: (_, files) => exportPlainly(Object.values(files)) }],
    output: {
      dir: 'dist',
      format: 'cjs',
      entryFileNames: '[name].js',
      chunkFileNames: '[name].js',
      codeSplitting: {
        groups: BUNDLES.map((bundle, index) => ({ ...bundle, priority: BUNDLES.length - index })),
      },
    },
    logLevel: 'warn',
  });
}

if (SOURCES.some(hasChanged)) process.exitCode = await compile();
