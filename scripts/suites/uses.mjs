// @ts-check
// Finds the test support, the apps and the examples that a test file uses.
import { readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { ROOT } from '../setup/paths.mjs';

/** Lists the folders whose files affect only the tests that use them. */
export const SUPPORT = ['test/', 'simulator/test/', 'examples/', 'bench/'];
/** Holds the apps that a test gives to a deployment by name. */
const APPS = 'test/e2e/apps';

/**
 * Returns a function that lists the files which a test reaches, itself included. A file reaches what it imports or
 * names in quotes, since tests start apps and programs by name.
 * @returns {(path: string) => ReadonlySet<string>}
 */
export function usesIn(root = ROOT) {
  /** @param {string} path */
  const isFile = (path) => {
    try {
      return statSync(posix.join(root, path), { throwIfNoEntry: false })?.isFile() === true;
    } catch {
      // A quoted text may be too long for a path, or lead through a file.
      return false;
    }
  };
  /** @type {Map<string, string[]>} */
  const known = new Map();
  /** @param {string} path */
  const namedBy = (path) => {
    if (!/\.m?[jt]s$/.test(path) || !isFile(path)) return [];
    const names = readFileSync(posix.join(root, path), 'utf8').match(/(?<=['"`])[\w./-]+(?=['"`])/g) ?? [];
    return [...new Set(names)]
      .flatMap((name) =>
        [posix.dirname(path), APPS, '.'].map((folder) => posix.join(folder, name.replace(/^dist\//, ''))),
      )
      .filter((target) => SUPPORT.some((folder) => target.startsWith(folder)))
      .flatMap((target) => [target, `${target.replace(/\.js$/, '')}.ts`, `${target}/index.ts`])
      .filter(isFile);
  };
  return (test) => {
    const reached = new Set([test]);
    for (const path of reached) {
      const named = known.get(path) ?? namedBy(path);
      known.set(path, named);
      for (const target of named) reached.add(target);
    }
    return reached;
  };
}
