import { defineConfig } from 'vitest/config';
import { FOLDERS, SOAK } from './scripts/suites/table.mjs';
import { PACKAGE_ENTRIES } from './test/package-entries.mjs';

export default defineConfig({
  test: {
    include: [...FOLDERS, SOAK].map((folder) => `${folder}/**/*.test.ts`),
    // `npm test` starts one file a process. Files that are started by hand run one after the other.
    fileParallelism: false,
    alias: PACKAGE_ENTRIES,
    globals: true,
    setupFiles: ['test/property-seed.ts', 'test/without-creation-stacks.ts'],
    env: {
      // Terraform and the docker command end within seconds: they may collect less garbage.
      GOGC: '400',
      // Keeps `bash -c` from reading ~/.bashrc, as in vitest.config.mts.
      SHLVL: '1',
    },
    // Against what hangs for ever: waits have limits of their own, and a busy machine needs three times as long for a deploy.
    testTimeout: 900_000,
    hookTimeout: 900_000,
    // A test that only waits says with a matcher what it waits for.
    expect: { requireAssertions: true },
    // What a deploy printed tells why a test failed.
    chaiConfig: { truncateThreshold: 0 },
  },
});
