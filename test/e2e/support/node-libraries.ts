import { basename } from 'node:path';

/**
 * Lists the libraries that this Node.js needs and that Debian's small images lack: each one's path here, and
 * the path at which a container finds it.
 */
export function listNodeLibraries(): readonly (readonly [string, string])[] {
  const { sharedObjects } = process.report.getReport() as { readonly sharedObjects: readonly string[] };
  return sharedObjects
    .filter((path) => basename(path).startsWith('libatomic.'))
    .map((path) => [path, `/usr/lib/${basename(path)}`]);
}
