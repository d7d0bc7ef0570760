// Bundles what the package uses of large libraries, so that its users do not install them.
import { globSync, readFileSync, rmSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { build } from 'rolldown';

const LIBRARY = /^(?:@grafana\/grafana-foundation-sdk|tar-stream)(?:\/|$)/;
const FOLDER = 'bundled';

/**
 * Replaces the compiler's output for each module of `lib` that imports such a library. Their other imports
 * stay as they are, so no module of `lib` exists twice. Returns the paths of the bundled files.
 */
export async function bundleLibraries(): Promise<readonly string[]> {
  const importers = globSync('lib/**/*.ts').filter((path) =>
    readFileSync(path, 'utf8')
      .match(/(?<=from ')[^']+/g)
      ?.some((name) => LIBRARY.test(name)),
  );
  rmSync(`dist/${FOLDER}`, { recursive: true, force: true });
  const { output } = await build({
    input: Object.fromEntries(importers.toSorted().map((path) => [path.replace(/\.ts$/, ''), path])),
    platform: 'node',
    external: (name, importer) =>
      importer?.endsWith('.ts') === true && !isAbsolute(name) && !LIBRARY.test(name),
    makeAbsoluteExternalsRelative: false,
    output: {
      dir: 'dist',
      format: 'cjs',
      strict: true,
      esModule: true,
      chunkFileNames: `${FOLDER}/[name].js`,
    },
    logLevel: 'warn',
  });
  return output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
}
