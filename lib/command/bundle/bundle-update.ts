/**
 * Brings the folder of an unpacked bundle up to date. The launcher runs it before each command.
 *
 * `tar` overwrites whatever it finds, so a bundle holds the project's own files in `.offline/project`. They
 * are copied from there, unless that would undo an edit. A bundle has this file alone, so it imports only
 * modules of Node.js.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';

/** Holds all that a bundle adds to the project. `bundle-launcher.sh` names it too. */
export const OWN_FOLDER = '.offline';
/** Has a list of the archive's entries for each bundle that was unpacked since the last command. */
export const LISTS_FOLDER = `${OWN_FOLDER}/lists`;
const PROJECT_FOLDER = `${OWN_FOLDER}/project`;
const RECORD_FILE = `${OWN_FOLDER}/installed.json`;
const NEW_SUFFIX = '.from-bundle';
/** These only read, and must work during an incident, even before a merge. */
const READING_COMMAND = /^cdktf-brokers (status|alerts|logs|connect|support)( |$)/;

interface Installed {
  /** The id of the bundle whose files were last put in place. */
  readonly id?: string;
  /** The digests of that bundle's project files, by path. Bundles of 0.6.0 and before left none. */
  readonly digests: Readonly<Record<string, string>>;
  /** The files that have a version with `NEW_SUFFIX` beside them. */
  readonly unmerged: readonly string[];
}

/** The digests of one file. Each is undefined where there is no such file. */
interface FileVersions {
  readonly previous: string | undefined;
  readonly site: string | undefined;
  readonly next: string | undefined;
}

/** Decides what happens to a file. Unless it is known to be unedited, it is never replaced or removed. */
function decideUpdate({ previous, site, next }: FileVersions): 'none' | 'take' | 'keep' | 'merge' {
  if (site === next) return 'none';
  if (site === previous) return 'take';
  return next === previous || next === undefined ? 'keep' : 'merge';
}

/** Returns where the archive holds a file of the project. Packages are replaced, as by `npm install`. */
export function placeInBundle(path: string): string {
  return isUnpackedInPlace(path) ? path : `${PROJECT_FOLDER}/${path}`;
}

function isUnpackedInPlace(path: string): boolean {
  return path.startsWith(`${OWN_FOLDER}/`) || path.split('/').includes('node_modules');
}

/** @param stacks the folder that synth writes the stacks to */
function update(id: string, stacks: string, installed: Installed): Installed {
  const otherLists = fs.readdirSync(LISTS_FOLDER).filter((name) => name !== id);
  if (installed.id === id && otherLists.length === 0) return installed;
  const entries = new Set(readList(id));
  const obsolete = otherLists.flatMap(readList).filter((path) => !entries.has(path));
  // Terraform has locked the earlier bundle's provider, and would reject another version or build.
  if (otherLists.flatMap(readList).some((path) => path.startsWith(`${OWN_FOLDER}/providers/`)))
    for (const stack of fs.existsSync(stacks) ? fs.readdirSync(stacks) : [])
      remove(join(stacks, stack, '.terraform.lock.hcl'));
  for (const path of obsolete.filter(isUnpackedInPlace)) remove(path);
  const result = {
    ...updateProject(
      installed,
      obsolete.filter((path) => !isUnpackedInPlace(path)),
    ),
    id,
  };
  replace(RECORD_FILE, (draft) => {
    fs.writeFileSync(draft, JSON.stringify(result));
  });
  for (const name of otherLists) fs.rmSync(join(LISTS_FOLDER, name), { force: true });
  return result;
}

/** @param unrecorded the project files that a bundle of 0.6.0 or before has unpacked in place */
function updateProject(installed: Installed, unrecorded: readonly string[]): Installed {
  const previous = new Map(Object.entries(installed.digests));
  const next = new Map(listFiles(PROJECT_FOLDER).map((path) => [path, digestOf(join(PROJECT_FOLDER, path))]));
  const unmerged = new Set(installed.unmerged);
  // Removed files come first, because a folder may take the name of one.
  const removed = [...previous.keys(), ...unrecorded].filter((path) => !next.has(path));
  for (const path of new Set([...removed, ...next.keys()])) {
    const action = decideUpdate({ previous: previous.get(path), site: digestOf(path), next: next.get(path) });
    if (action === 'merge') {
      copy(path, path + NEW_SUFFIX);
      unmerged.add(path);
    } else if (action === 'keep' && next.has(path)) {
      console.error(`Kept your change of ${path}. The bundle has not changed that file.`);
    } else {
      if (action === 'keep') console.error(`Kept ${path}, which the bundle does not have any more.`);
      if (action === 'take' && next.has(path)) copy(path, path);
      if (action === 'take' && !next.has(path)) remove(path);
      if (unmerged.delete(path)) remove(path + NEW_SUFFIX);
    }
  }
  return { digests: Object.fromEntries(next) as Installed['digests'], unmerged: [...unmerged] };
}

function describeUnmerged(paths: readonly string[]): string {
  return [
    'These files differ from those of the new bundle, and may have been edited here. They were not replaced:',
    ...paths.map((path) => `  ${path}, and the bundle's version ${path}${NEW_SUFFIX}`),
    `Copy what you need into your file and delete the ${NEW_SUFFIX} file, or move that over yours.`,
    'Until then, only status, alerts, logs, connect and support run.',
  ].join('\n');
}

function readList(name: string): readonly string[] {
  return fs.readFileSync(join(LISTS_FOLDER, name), 'utf8').split('\n').filter(Boolean);
}

/** Lists files and links, without following a link. */
function listFiles(root: string, folder = ''): readonly string[] {
  return fs.readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? listFiles(root, path) : path;
  });
}

function findStatus(path: string): fs.Stats | undefined {
  try {
    return fs.lstatSync(path);
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

function digestOf(path: string): string | undefined {
  const status = findStatus(path);
  if (status === undefined) return undefined;
  if (status.isSymbolicLink()) return `link to ${fs.readlinkSync(path)}`;
  return status.isFile() ? createHash('sha256').update(fs.readFileSync(path)).digest('hex') : 'folder';
}

/** Copies the bundle's version of `path`. */
function copy(path: string, target: string): void {
  const source = join(PROJECT_FOLDER, path);
  replace(target, (draft) => {
    if (findStatus(source)?.isSymbolicLink() === true) fs.symlinkSync(fs.readlinkSync(source), draft);
    else fs.copyFileSync(source, draft);
  });
}

/** An interruption must not leave half a file, which would look like an edit. */
function replace(target: string, write: (draft: string) => void): void {
  const draft = `${OWN_FOLDER}/draft-${process.pid}`;
  fs.rmSync(draft, { force: true });
  fs.mkdirSync(dirname(target), { recursive: true });
  write(draft);
  fs.renameSync(draft, target);
}

/** Removes a file, and the folders that this leaves empty. */
function remove(path: string): void {
  if (findStatus(path)?.isDirectory() !== false) return;
  fs.unlinkSync(path);
  for (let folder = dirname(path); folder !== '.'; folder = dirname(folder)) {
    if (findStatus(folder)?.isDirectory() !== true || fs.readdirSync(folder).length > 0) return;
    fs.rmdirSync(folder);
  }
}

function main([id = '', stacks = '', ...command]: readonly string[]): void {
  const installed = fs.existsSync(RECORD_FILE)
    ? (JSON.parse(fs.readFileSync(RECORD_FILE, 'utf8')) as Installed)
    : { digests: {}, unmerged: [] };
  const unmerged = update(id, stacks, installed).unmerged.filter((path) => findStatus(path + NEW_SUFFIX));
  if (unmerged.length === 0) return;
  console.error(describeUnmerged(unmerged));
  if (!READING_COMMAND.test(command.join(' '))) process.exitCode = 1;
}

if (require.main === module) {
  try {
    main(process.argv.slice(2));
  } catch (error) {
    console.error(`The bundle's files cannot be put in place: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}
