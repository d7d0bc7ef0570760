import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/**/*.test.ts', 'simulator/test/**/*.test.ts'],
    // Those that pack and install, start programs, or need an engine are in vitest.e2e.config.mts.
    exclude: ['test/e2e/**', 'test/package/**', 'test/parsers/**', 'test/node/**', 'simulator/test/e2e/**'],
    globals: true,
    setupFiles: ['test/property-seed.ts', 'test/without-creation-stacks.ts'],
    pool: 'threads',
    maxWorkers: 2,
    // Loading cdktf once a worker instead of once a file halves the time; what a test changes of its process it puts back.
    isolate: false,
    // Tests of large stacks rely on this limit: quadratic work would exceed it.
    testTimeout: 30_000,
    hookTimeout: 30_000,
    // A loop over nothing is no test.
    expect: { requireAssertions: true },
    // A golden file that is missing is no agreement: `vitest run --update` writes it.
    update: 'none',
  },
});
