import { defineConfig } from 'vitest/config';
import { FOLDERS } from './scripts/suites/table.mjs';
import { PACKAGE_ENTRIES } from './test/package-entries.mjs';

export default defineConfig({
  test: {
    include: ['test/**/*.test.ts', 'simulator/test/**/*.test.ts'],
    // Those that pack and install, start programs, or need an engine are in vitest.e2e.config.mts.
    exclude: FOLDERS.map((folder) => `${folder}/**`),
    alias: PACKAGE_ENTRIES,
    globals: true,
    setupFiles: ['test/property-seed.ts', 'test/without-creation-stacks.ts', 'test/forget-tokens.ts'],
    env: {
      // A synth reads the Docker context of whoever runs it.
      DOCKER_CONFIG: 'no-such-folder',
      DOCKER_CONTEXT: '',
      // A top-level `bash -c` reads ~/.bashrc when its input is a socket, as the pipes of Node.js are.
      SHLVL: '1',
    },
    pool: 'threads',
    maxWorkers: 2,
    // Loading cdktf once a worker instead of once a file halves the time; what a test changes of its process it puts back.
    isolate: false,
    // Against what hangs: the longest tests take 5 to 17 s, and several times that on a busy machine.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    // A loop over nothing is no test.
    expect: { requireAssertions: true },
    // A golden file that is missing is no agreement: `vitest run --update` writes it.
    update: 'none',
  },
});
