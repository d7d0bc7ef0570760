/** Collects the code of a service into one archive, which is named by its digest. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { LIBRARY_FOLDER } from '../folder';
import { ScriptSpec } from '../model/hosts/service';
import { installedText } from './script';

/** The last file of an archive. It has the digest, and then the names of the other files, one a line. */
export const CONTENTS = 'contents';
/** The platform puts this script beside the archive, which it unpacks. */
const UNPACK = 'unpack';

/** Turns the source of a file into what a host gets. */
type Reader = (name: string, source: string) => ScriptSpec;

const readProgram: Reader = (name, source) => ({ name, text: installedText(source) });
const READERS: Readonly<Record<string, Reader>> = {
  '.sh': readProgram,
  '.pl': readProgram,
  // Python finds a module only under its full file name.
  '.py': (name, source) =>
    readProgram(name.includes('_') || !source.startsWith('#!') ? `${name}.py` : name, source),
  '.java': (name, text) => ({ name: `${name}.java`, text }),
};

const byFolder = new Map<string, readonly ScriptSpec[]>();
const archives = new WeakMap<readonly ScriptSpec[], readonly ScriptSpec[]>();

/**
 * Reads all scripts in the `node` folder of `owner`, and its migrations.
 * @param readers for further languages, by the extension of their files
 */
export function listScripts(owner: string, readers: typeof READERS = {}): readonly ScriptSpec[] {
  const read = (folder: string, prefix = ''): readonly ScriptSpec[] =>
    readdirSync(folder)
      .sort()
      .flatMap((file) => {
        const { name, ext } = parse(file);
        const reader = name.startsWith(prefix) ? (readers[ext] ?? READERS[ext]) : undefined;
        return reader?.(name, readFileSync(join(folder, file), 'utf8').replaceAll('\r\n', '\n')) ?? [];
      });
  const scripts = byFolder.get(owner) ?? [
    ...read(join(LIBRARY_FOLDER, owner, 'node')),
    ...read(join(LIBRARY_FOLDER, 'migrations', 'node'), owner),
  ];
  byFolder.set(owner, scripts);
  return scripts;
}

/** Adds to the scripts of a service those that all services share, and the list of contents. */
export function packScripts(own: readonly ScriptSpec[]): readonly ScriptSpec[] {
  const archive = archives.get(own) ?? pack(own);
  archives.set(own, archive);
  return archive;
}

function pack(own: readonly ScriptSpec[]): readonly ScriptSpec[] {
  const isModule = ({ name }: ScriptSpec): boolean => name.endsWith('.py');
  const taken = new Set([UNPACK, ...own.map(({ name }) => name)]);
  const shared = listScripts('core').filter(
    (script) => !taken.has(script.name) && (!isModule(script) || own.some(isModule)),
  );
  const scripts = [...shared, ...own];
  const digest = createHash('sha256').update(JSON.stringify(scripts)).digest('hex').slice(0, 16);
  return [...scripts, { name: CONTENTS, text: [digest, ...scripts.map(({ name }) => name), ''].join('\n') }];
}

/** Returns the digest that names an archive, or undefined for other scripts. */
export function digestOfArchive(archive: readonly ScriptSpec[]): string | undefined {
  const last = archive.at(-1);
  return last?.name === CONTENTS ? last.text.split('\n', 1)[0] : undefined;
}
