// @ts-check
// Finds the unit tests that need a program which this computer does not have.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { run } from '../setup/command.mjs';
import { ROOT } from '../setup/paths.mjs';
import { say } from '../setup/report.mjs';
import { FOLDERS } from './table.mjs';

/**
 * @typedef {object} Tool
 * @property {string} title
 * @property {string} probe A shell command that succeeds if the tool is installed.
 * @property {RegExp} use Matches the source of a test or helper that starts it.
 * @property {string} fix
 */

/** @type {readonly Tool[]} */
const TOOLS = [
  {
    title: "a Linux host's Bash and GNU tools",
    probe:
      'bash -c "declare -A map" && for each in /bin/cp /bin/date sed tar find flock; do $each --version | grep -E "GNU|uutils|util-linux" || exit; done',
    use: /['"](?:(?:\/bin\/)?(?:ba)?sh|tar)['"]/,
    fix: 'run them on Debian or Ubuntu',
  },
  {
    title: 'Python 3.11 or newer',
    probe: 'python3 -c "import sys; sys.exit(sys.version_info < (3, 11))"',
    use: /['"]python3['"]/,
    fix: 'put it on the path as python3',
  },
  {
    title: 'OpenSSL 3 or newer',
    probe: 'openssl version | grep "^OpenSSL [3-9]"',
    use: /['"]openssl['"]/,
    fix: 'put it on the path as openssl',
  },
];
const UNIT_FOLDERS = ['test', 'simulator/test'];

/**
 * Resolves to the paths of the unit tests that cannot run here, and prints why. CI leaves none out.
 * @returns {Promise<string[]>}
 */
export async function findUnrunnableTests() {
  if (process.env['CI']) return [];
  const codes = await Promise.all(TOOLS.map(async ({ probe }) => (await run('sh', ['-c', probe])).code));
  const missing = TOOLS.filter((_, index) => codes[index] !== 0);
  const paths = missing.flatMap(({ title, use, fix }) => {
    const users = listUnitTests().filter((path) => startsProgram(join(ROOT, path), use));
    say(`Leaves out ${users.length} files of unit tests, which need ${title}: ${fix}.`);
    return users;
  });
  return [...new Set(paths)];
}

function listUnitTests() {
  return UNIT_FOLDERS.filter((folder) => existsSync(join(ROOT, folder)))
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((path) =>
        join(folder, path),
      ),
    )
    .filter((path) => path.endsWith('.test.ts') && !FOLDERS.some((folder) => path.startsWith(`${folder}/`)));
}

/**
 * Returns whether `file`, or a test helper that it imports, starts a program that `use` matches.
 * @param {string} file
 * @param {RegExp} use
 * @param {Set<string>} seen
 * @returns {boolean}
 */
function startsProgram(file, use, seen = new Set()) {
  const isTestCode = UNIT_FOLDERS.some((folder) => relative(ROOT, file).startsWith(`${folder}/`));
  if (seen.has(file) || !isTestCode || !existsSync(file)) return false;
  seen.add(file);
  const source = readFileSync(file, 'utf8');
  if (/node:child_process|scripts\/command/.test(source) && use.test(source)) return true;
  return [...source.matchAll(/from '(\.[^']+)'/g)].some(([, path]) =>
    startsProgram(join(dirname(file), `${path}.ts`), use, seen),
  );
}
