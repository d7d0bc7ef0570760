/** The licence files in a bundle. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { RECIPES_FOLDER } from '../../images/recipes';
import { fileEntry, TarEntry } from '../../images/tar-file';
import { OWN_FOLDER } from './bundle-update';

type Program = 'node' | 'terraform';

/** Where archives and system packages put the licence, relative to the executable, and whom it names. */
const LICENSES = [
  { program: 'node', paths: ['../LICENSE', '../share/doc/nodejs/LICENSE'], owner: /Node\.js/ },
  {
    program: 'terraform',
    paths: ['LICENSE.txt', 'LICENSE', '../share/doc/terraform/LICENSE.txt'],
    owner: /Terraform|OpenTofu/,
  },
] as const;

/** Lists the package's NOTICE, and the licences that are installed with `executables`. */
export function listLicenseEntries(executables: Readonly<Record<Program, string>>): readonly TarEntry[] {
  const licenses = LICENSES.flatMap(({ program, paths, owner }) => {
    // In a shared folder such as /usr/local/bin, the file may belong to another program.
    const found = paths
      .map((path) => join(dirname(executables[program]), path))
      .find((path) => owner.test(readIfPossible(path)));
    return found === undefined ? [] : [fileEntry(`${OWN_FOLDER}/licenses/${program}`, found)];
  });
  return [fileEntry(`${OWN_FOLDER}/NOTICE`, join(RECIPES_FOLDER, '../NOTICE')), ...licenses];
}

function readIfPossible(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
