import { basename, dirname, join } from 'node:path';
import { sectionsOf, textFiles } from './repository';

/** A row of the table of layers in architecture.md. */
interface Layer {
  readonly name: string;
  /** Paths in `lib`. `*.ts` stands for the files at its top. */
  readonly folders: readonly string[];
  /** The names of the other layers that it may import. */
  readonly imports: readonly string[];
}

/** An import or export between two sources, by their paths in `lib`. `to` may also be a package. */
interface Import {
  readonly from: string;
  readonly to: string;
}

const IMPORTED = /(?:^(?:import|export|\}).* from |\bimport\()'([^']+)'/gm;
const PYTHON_IMPORTED = /^ *(?:from|import) (\w+)|['"]([a-z]+_\w+)['"]/gm;

const layers = readLayers();
const sources = textFiles()
  .filter(({ path }) => /^lib\/.*\.ts$/.test(path))
  .map(({ path, text }) => ({ path: path.slice('lib/'.length), text }));
const named = sources.flatMap(({ path: from, text }) =>
  [...text.matchAll(IMPORTED)].map(([, to = '']) => ({ from, to })),
);
const pythonImports = listPythonImports();
const imports: readonly Import[] = named
  .filter(({ to }) => to.startsWith('.'))
  .map(({ from, to }) => ({ from, to: join(dirname(from), to) }))
  .concat(pythonImports);

/** A host has all modules in one folder. A string with a module's name counts too, for `import_module`. */
function listPythonImports(): Import[] {
  const files = textFiles()
    .filter(({ path }) => /^lib\/.*\.py$/.test(path))
    .map(({ path, text }) => ({ path: path.slice('lib/'.length), text }));
  const paths = new Map(files.map(({ path }) => [basename(path, '.py'), path]));
  return files.flatMap(({ path: from, text }) =>
    [...text.matchAll(PYTHON_IMPORTED)].flatMap(([, stated, quoted]) => {
      const to = paths.get(stated ?? quoted ?? '');
      return to === undefined || to === from ? [] : { from, to };
    }),
  );
}

function readLayers(): readonly Layer[] {
  const section = sectionsOf('docs/contributing/architecture.md').get('Layers') ?? '';
  const rows = section.split('\n').filter((line) => line.startsWith('|'));
  return rows.slice(2).map((row) => {
    const [, name = '', , folders = '', imported = ''] = row.split('|').map((cell) => cell.trim());
    return {
      name,
      folders: [...folders.matchAll(/`([^`]+)`/g)].map(([, folder = '']) => folder),
      imports: imported === 'None' ? [] : imported.split(', '),
    };
  });
}

/** Returns the most specific folder of the table that contains a source, or that an import names. */
function findFolder(path: string): string | undefined {
  const [folder] = layers
    .flatMap(({ folders }) => folders)
    .filter((each) => `${path}/`.startsWith(`${each}/`))
    .sort((a, b) => b.length - a.length);
  return folder ?? (path.includes('/') ? undefined : '*.ts');
}

function findLayer(path: string): Layer | undefined {
  return layers.find(({ folders }) => folders.includes(findFolder(path) ?? ''));
}

describe('the table of layers', () => {
  it('has the folder of every source, and no other', () => {
    const paths = [...sources.map(({ path }) => path), ...pythonImports.map(({ from }) => from)];
    const used = new Set(paths.map((path) => findFolder(path) ?? path));
    expect([...used].sort()).toEqual(layers.flatMap(({ folders }) => folders).sort());
  });

  it.each(layers)('lets $name import only layers below it', (layer) => {
    const below = layers.slice(layers.indexOf(layer) + 1).map(({ name }) => name);
    expect(layer.imports.filter((name) => !below.includes(name))).toEqual([]);
  });

  it.each(layers)('names all layers that $name imports', (layer) => {
    const allowed = [layer.name, ...layer.imports];
    const own = imports.filter(({ from }) => findLayer(from) === layer);
    expect(own.length).toBeGreaterThan(0);
    expect(own.filter(({ to }) => !allowed.includes(findLayer(to)?.name ?? ''))).toEqual([]);
  });
});

/** Lists the imports that are in a cycle, or between two cycles. */
function findCycles(all: readonly Import[]): readonly string[] {
  let edges = all;
  // An import is in no cycle if its target imports nothing, or if nothing imports its origin.
  for (let count = Infinity; edges.length < count;) {
    count = edges.length;
    const [origins, targets] = [new Set(edges.map(({ from }) => from)), new Set(edges.map(({ to }) => to))];
    edges = edges.filter(({ from, to }) => origins.has(to) && targets.has(from));
  }
  return [...new Set(edges.map(({ from, to }) => `${from} imports ${to}`))];
}

it('the folders of one layer import each other without a cycle', () => {
  const edges = imports.map(({ from, to }) => ({ from: findFolder(from) ?? '', to: findFolder(to) ?? '' }));
  expect(findCycles(edges.filter(({ from, to }) => from !== to))).toEqual([]);
});

it('the files import each other without a cycle, even for types', () => {
  expect(pythonImports.length).toBeGreaterThan(100);
  const toModule = (path: string): string => path.replace(/\.[jt]s$/, '').replace(/\/index$/, '');
  const edges = imports.map(({ from, to }) => ({ from: toModule(from), to: toModule(to) }));
  expect(findCycles(edges)).toEqual([]);
});

it.each([
  ['@cdktf/provider-alicloud', 'alicloud'],
  ['@alicloud/', 'alicloud'],
  ['@cdktf/provider-docker', 'docker'],
])('only one platform imports %s', (prefix, folder) => {
  const users = named.filter(({ to }) => to.startsWith(prefix)).map(({ from }) => findFolder(from));
  expect([...new Set(users)]).toEqual([folder]);
});
