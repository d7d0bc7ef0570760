// @ts-check
// `npm run jars`: regenerates the jar lists of the Java images.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findLists, readDeclaration, readIfPresent } from './jars/lists.mjs';
import { resolveList } from './jars/maven.mjs';
import { readArguments } from './setup/arguments.mjs';
import { ROOT } from './setup/paths.mjs';
import { runMain, say } from './setup/report.mjs';

/** @typedef {{ image?: string, check?: boolean }} Options */

const LISTS = findLists();
const IMAGES = [...new Set(LISTS.map(({ image }) => image))];
const HELP = `Usage: npm run jars [-- [IMAGE] [OPTION]]

Regenerates images/IMAGE/jars*.sha256 from jars*.yaml and the releases in series.json, and prints
the jars that change. Needs Maven 3.10 and JDK 25. See docs/contributing/java-images.md.

  IMAGE     ${IMAGES.join(', ')}; default: all
  --check   only compare the lists
  --help    print this

Exit code: 0 done, 1 failed or out of date, 2 wrong usage.`;

/** @param {Options} options */
function assertKnownImage({ image }) {
  if (image !== undefined && !IMAGES.includes(image))
    throw new Error(`The image ${image} has no jar list: use ${IMAGES.join(', ')}.`);
}

/**
 * Prints the path of each line of `list` that `other` does not have.
 * @param {string} sign
 * @param {string} list
 * @param {string} other
 */
function printDifference(sign, list, other) {
  for (const line of list.split('\n')) if (!other.includes(line)) say(`  ${sign} ${line.split(' ').at(-1)}`);
}

const { image, check = false } = /** @type {Options} */ (
  readArguments(HELP, { check: { type: 'boolean' } }, assertKnownImage, ['image'])
);
await runMain(async () => {
  let exitCode = 0;
  for (const list of LISTS.filter((each) => image === undefined || each.image === image)) {
    const previous = readIfPresent(list.file);
    const current = await resolveList(await readDeclaration(list));
    if (current === previous) {
      say(`${list.file} is up to date`);
      continue;
    }
    if (check) exitCode = 1;
    else writeFileSync(join(ROOT, list.file), current);
    say(check ? `${list.file} is out of date: run npm run jars, and commit it` : `wrote ${list.file}`);
    printDifference('-', previous, current);
    printDifference('+', current, previous);
  }
  return exitCode;
});
