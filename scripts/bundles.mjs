// Makes the compiled library cheap to load. Node.js spends more on finding a module than on its code.
// Each folder of lib/ becomes one `modules.bundle.js`, which loads when one of its names is first used.
// The file of each module stays, and forwards its names to that bundle, so every class exists once.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import { build } from 'rolldown';

/** Tells a file that was written here from one of the compiler. */
const BANNER = '// Bundled by scripts/bundles.mjs.';
/** Loads another bundle or bindings of a provider. `import * as` copies them in the next line, at once. */
const DEFERRED = /^(?:const|let) ([\w$]+) = (require\("(?:\.|@cdktf\/provider-)[^"]*"\));$(?!\n\1 = )/gm;
/** Forwards a name by its value, which would load the bundle. */
const FORWARDED = /^exports\.([\w$]+) = ([\w$]+\.[\w$]+);$/gm;
/** Node.js finds the names for `import { … }` only in getters of exactly this form. */
const GETTER = 'Object.defineProperty(exports, "$1", { enumerable: true, get: function () { return $2; } });';
/** Loads a module only for its effects, which no module of the library has. */
const FOR_EFFECTS = /^require\("\.[^"]*"\);\n/gm;

/** @type {import('rolldown').InputOptions} */
const SOURCES = {
  external: (id) => !id.startsWith('.') && !isAbsolute(id),
  platform: 'node',
  logLevel: 'warn',
};

/** Returns the path of a source below lib/, without its ending. */
const moduleName = (id) => relative('lib', id).replaceAll(sep, '/').replace(/\.ts$/, '');

/** Defers each `require` to the first read, which puts the module in the place of the proxy. */
function deferred(code) {
  return code
    .replace(FOR_EFFECTS, '')
    .replace(FORWARDED, GETTER)
    .replace(DEFERRED, 'let $1 = new Proxy({}, { get: (_, name) => ($1 = $2)[name] });');
}

/** Lists the modules that the entries of the package import, directly or not. */
async function libraryModules() {
  const input = ['.', ...readdirSync('lib')]
    .map((folder) => resolve('lib', folder, 'index.ts'))
    .filter((path) => existsSync(path));
  const modules = [];
  const plugin = { name: 'modules', load: (id) => void modules.push(id) };
  await build({ ...SOURCES, input, plugins: [plugin], write: false });
  return modules.filter((id) => isAbsolute(id)).sort();
}

/**
 * Bundles the library into dist/lib. Agents and commands stay as the compiler wrote them.
 * @returns the files that it wrote
 */
export async function bundleLibrary() {
  const modules = await libraryModules();
  const { output } = await build({
    ...SOURCES,
    input: Object.fromEntries(modules.map((id) => [moduleName(id), id])),
    preserveEntrySignatures: 'allow-extension',
    plugins: [{ name: 'deferred', renderChunk: deferred }],
    output: {
      dir: 'dist/lib',
      format: 'cjs',
      banner: BANNER,
      strict: true,
      esModule: true,
      comments: false,
      chunkFileNames: '[name].js',
      codeSplitting: {
        includeDependenciesRecursively: false,
        groups: [
          {
            debugName: 'folders',
            name: (id) => /^[\w-]+\//.exec(moduleName(id))?.[0].concat('modules.bundle'),
          },
        ],
      },
    },
  });
  return new Set(output.map(({ fileName }) => join('dist/lib', fileName)));
}

/** Tells whether the file of a module that has left the bundles still forwards to them. */
export function forwardsInVain(bundled) {
  return readdirSync('dist/lib', { recursive: true, encoding: 'utf8' })
    .map((path) => join('dist/lib', path))
    .filter((path) => path.endsWith('.js') && !bundled.has(path))
    .some((path) => readFileSync(path, 'utf8').startsWith(BANNER));
}
