import { defineConfig } from 'vitest/config';
import { AT_A_TIME, testFiles } from './scripts/suites/files.mjs';
import { PACKAGE_ENTRIES } from './test/package-entries.mjs';

/** Against what hangs for ever: waits have limits of their own, and a busy machine needs three times as long for a deploy. */
const shared = {
  alias: PACKAGE_ENTRIES,
  globals: true,
  setupFiles: ['test/property-seed.ts', 'test/without-creation-stacks.ts'],
  // Terraform and the docker command end within seconds: they may collect less garbage.
  env: { GOGC: '400' },
  testTimeout: 900_000,
  hookTimeout: 900_000,
  // A test that only waits says with a matcher what it waits for.
  expect: { requireAssertions: true },
  // What a deploy printed tells why a test failed.
  chaiConfig: { truncateThreshold: 0 },
};

const files = testFiles();

// `npm test` starts one file a process. These projects keep several files apart that are started by hand.
export default defineConfig({
  test: {
    projects: [false, true].map((alone) => ({
      test: {
        ...shared,
        name: alone ? 'alone' : 'beside',
        include: files.filter((file) => file.alone === alone).map(({ path }) => path),
        maxWorkers: alone ? 1 : AT_A_TIME,
        sequence: { groupOrder: alone ? 2 : 1 },
      },
    })),
  },
});
