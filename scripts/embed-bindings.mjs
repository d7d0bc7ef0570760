// Puts the Alibaba Cloud bindings into dist/, so that the package does not depend on them. No registry has
// them, and Yarn looks up every dependency, even a bundled one.
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

const SOURCE = 'providers/alicloud';
/** The checkout's compiled stacks and examples find this copy by its name too. */
const TARGET = 'dist/node_modules/@cdktf/provider-alicloud';
const IMPORT = /(["'])@cdktf\/provider-alicloud(\/[\w./-]+)?\1/g;

/** Copies the bindings, and makes the compiled library import that copy. */
export function embedBindings() {
  copyBindings();
  const modules = readdirSync('dist/lib', { recursive: true }).filter((path) => /\.(js|d\.ts)$/.test(path));
  for (const path of modules) rewriteImports(join('dist/lib', path));
}

function copyBindings() {
  const [wanted, present] = [SOURCE, TARGET]
    .map((folder) => join(folder, 'lib/.made-from'))
    .map((path) => existsSync(path) && readFileSync(path, 'utf8'));
  if (wanted !== present) {
    rmSync(TARGET, { recursive: true, force: true });
    cpSync(join(SOURCE, 'lib'), join(TARGET, 'lib'), { recursive: true });
  }
  cpSync(join(SOURCE, 'attributes.json'), join(TARGET, 'attributes.json'));
  const manifest = JSON.parse(readFileSync(join(SOURCE, 'package.json'), 'utf8'));
  const installed = { ...manifest, scripts: undefined, devDependencies: undefined };
  writeFileSync(join(TARGET, 'package.json'), `${JSON.stringify(installed, null, 2)}\n`);
}

/** Uses relative paths, because Yarn's Plug'n'Play resolves only the names of declared dependencies. */
function rewriteImports(file) {
  const before = readFileSync(file, 'utf8');
  const folder = relative(dirname(file), TARGET).replaceAll(sep, '/');
  const after = before.replace(
    IMPORT,
    (_, quote, path = '/lib') => `${quote}${folder}${path}${path.endsWith('.json') ? '' : '/index'}${quote}`,
  );
  if (after !== before) writeFileSync(file, after);
}
