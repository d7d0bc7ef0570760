// @ts-check
// Removes what end-to-end tests left on the engine.
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../setup/command.mjs';
import { removeLeftovers, removePushNames } from '../setup/leftovers.mjs';
import { aloneOnEngine } from '../setup/lock.mjs';
import { SETUP, made } from '../setup/paths.mjs';
import { step } from '../setup/report.mjs';
import { resourcesOf, summary } from '../setup/resources.mjs';

/** A marker file that exists while the tests run, and so remains after an interruption. */
const MARKER = join(SETUP, 'testing');
const TEST_PREFIX = 'e2e-';

/**
 * Runs `tests` while no other tests use the engine. First removes what a killed run of any checkout left.
 * @param {() => Promise<void>} tests
 * @returns {Promise<number>} how many anonymous volumes the tests left
 */
export function onCleanEngine(tests) {
  return aloneOnEngine(async () => {
    await removeAll();
    made(SETUP);
    writeFileSync(MARKER, '');
    const before = await unnamedVolumes();
    await tests();
    rmSync(MARKER, { force: true });
    return (await unnamedVolumes()).filter((volume) => !before.includes(volume)).length;
  });
}

/** Cleans up only if a test run of this checkout was interrupted. */
export async function cleanAfterInterruption() {
  if (!existsSync(MARKER)) return;
  await aloneOnEngine(removeAll);
  rmSync(MARKER, { force: true });
}

/** Removes resources by name prefix, so it must not be called while other tests are running. */
export async function removeAll() {
  const all = await resourcesOf({ stack: undefined, network: undefined });
  const left = all.filter(({ name = '' }) => name.startsWith(TEST_PREFIX));
  if (left.length > 0) {
    await step(`removing what tests left: ${summary(left)}`, async () => {
      await removeLeftovers(left);
    });
  }
  await removePushNames(TEST_PREFIX);
}

/**
 * Lists the anonymous volumes that no container uses any more.
 * @returns {Promise<string[]>}
 */
async function unnamedVolumes() {
  const { stdout } = await run('docker', ['volume', 'ls', '--quiet', '--filter', 'dangling=true']);
  return stdout.match(/^[0-9a-f]{64}$/gm) ?? [];
}
