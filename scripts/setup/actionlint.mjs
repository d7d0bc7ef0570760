// @ts-check
// Provides actionlint, which checks the GitHub Actions workflows.
import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { must, which } from './command.mjs';
import { hasCondaForge, unpack } from './conda-forge.mjs';
import { exclusively } from './lock.mjs';
import { SETUP, WORK, made } from './paths.mjs';
import { SetupError } from './report.mjs';

/** Pinned, because another release has other rules and may report other problems. */
const VERSION = '1.7.12';
const BUILD_SECONDS = 600;

/**
 * Installs actionlint from conda-forge or builds it with Go, unless it is already installed. Falls back to
 * any version on PATH.
 * @returns {Promise<string>} its path
 * @throws SetupError if it is not available
 */
export function provideActionlint() {
  const program = join(SETUP, `actionlint-${VERSION}`);
  return exclusively('actionlint', async () => {
    if (existsSync(program)) return program;
    const directory = join(made(WORK), 'actionlint');
    const fetched = join(directory, 'bin/actionlint');
    rmSync(directory, { recursive: true, force: true });
    if (hasCondaForge()) await unpack('actionlint', VERSION, directory);
    if (!existsSync(fetched) && which('go') !== undefined) {
      await must(
        'go',
        ['install', `github.com/rhysd/actionlint/cmd/actionlint@v${VERSION}`],
        `actionlint ${VERSION} could not be built: check that Go reaches its module proxy, or install micromamba`,
        { env: { GOBIN: join(directory, 'bin') }, output: 'actionlint', timeoutSeconds: BUILD_SECONDS },
      );
    }
    if (existsSync(fetched)) {
      renameSync(fetched, program);
      rmSync(directory, { recursive: true });
      return program;
    }
    const installed = which('actionlint');
    if (installed !== undefined) return installed;
    throw new SetupError(
      `actionlint ${VERSION} is not available: install micromamba, Go, or actionlint itself.`,
    );
  });
}
