// @ts-check
// Finds the files outside of CI that changed paths can affect.
import { posix } from 'node:path';
import { ROOT } from '../setup/paths.mjs';
import { isInCi } from './files.mjs';
import { FOLDERS, TABLE, WITHOUT_EFFECT } from './table.mjs';
import { SUPPORT, usesIn } from './uses.mjs';

/** @import { TestFile } from './files.mjs' */

const LISTED = TABLE.flatMap(({ affectedBy = [] }) => affectedBy);

/**
 * Maps each affected file outside of CI to the changed paths that affect it.
 * @param {readonly TestFile[]} files all end-to-end files
 * @param {readonly string[]} changed
 * @returns {Map<TestFile, string[]>}
 */
export function affectedBy(files, changed, root = ROOT) {
  const uses = usesIn(root);
  const used = new Map(files.map((file) => [file, [...uses(file.path)]]));
  /** @param {(path: string) => boolean} isMeant */
  const usersOf = (isMeant) => files.filter((file) => used.get(file)?.some(isMeant));

  /** @param {string} path */
  const reachOf = (path) => {
    if (path.endsWith('.test.ts')) return files.filter((file) => file.path === path);
    if (path.endsWith('.md')) return files.filter((file) => file.affectedBy?.includes(path));
    if (beginsWith(path, WITHOUT_EFFECT)) return [];
    if (beginsWith(path, SUPPORT)) return reachOfSupport(path);
    if (!beginsWith(path, LISTED)) return files;
    return files.filter((file) => file.affectedBy === undefined || beginsWith(path, file.affectedBy));
  };

  /** @param {string} path */
  const reachOfSupport = (path) => {
    // The configuration loads some files of this folder for every test.
    if (posix.dirname(path) === 'test') return files;
    const users = usersOf((other) => other === path);
    const servesUnitTests = path.endsWith('.ts') && !beginsWith(path, [...FOLDERS, 'examples/']);
    if (users.length > 0 || servesUnitTests) return users;
    // No test names a Dockerfile or a deleted file, so the nearest folder in use stands in.
    for (let folder = posix.dirname(path); folder !== '.'; folder = posix.dirname(folder)) {
      const neighbours = usersOf((other) => other.startsWith(`${folder}/`));
      if (neighbours.length > 0) return neighbours;
    }
    return [];
  };

  const reaches = changed.map((path) => ({ path, reach: reachOf(path) }));
  /** @type {Map<TestFile, string[]>} */
  const affected = new Map();
  for (const file of files.filter((each) => !isInCi(each))) {
    const causes = reaches.filter(({ reach }) => reach.includes(file)).map(({ path }) => path);
    if (causes.length > 0) affected.set(file, causes);
  }
  return affected;
}

/**
 * @param {string} path
 * @param {readonly string[]} beginnings
 */
const beginsWith = (path, beginnings) => beginnings.some((beginning) => path.startsWith(beginning));
