// The entries of the package, as API Extractor and TypeDoc read them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ROOT, SETUP, made } from '../setup/paths.mjs';

export const PACKAGE = join(ROOT, 'package.json');
export const ENTRIES = Object.entries(JSON.parse(readFileSync(PACKAGE, 'utf8')).exports)
  .filter(([, { types }]) => types !== undefined)
  .map(([path, { types }]) => ({ name: path === '.' ? 'index' : path.slice(2), file: join(ROOT, types) }));

/** Writes a project whose one module exports each entry as a namespace: API Extractor reads one module. */
export function writeProject() {
  const folder = made(join(SETUP, 'api'));
  const [module, tsconfig] = [join(folder, 'entries.d.ts'), join(folder, 'tsconfig.json')];
  const lines = ENTRIES.map(({ name, file }) => {
    const path = relative(folder, file).replace(/\.d\.ts$/, '');
    return `import * as ${name} from '${path}';\nexport { ${name} };\n`;
  });
  writeFileSync(module, lines.join(''));
  const compilerOptions = {
    module: 'nodenext',
    lib: ['esnext'],
    types: [],
    strict: true,
    skipLibCheck: true,
  };
  writeFileSync(tsconfig, JSON.stringify({ compilerOptions, files: [module] }));
  return { folder, module, tsconfig };
}
