// @ts-check
// Gives the scripts of the checkout the package's image builder, lib/images.
// The project must be compiled, or `loadImageBuilder` must have run.
import { readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { run } from './command.mjs';
import { ROOT, WORK } from './paths.mjs';
import { SetupError, say } from './report.mjs';
import { installCompiler } from './tarball-install.mjs';

/** @import { BuildSpec } from '../../lib/images/build-spec.js' */
/** @import { ImageBuilder } from '../../lib/images/image-builder.js' */

/** @param {string} path */
const compiled = (path) => createRequire(import.meta.url)(join(ROOT, 'dist/lib', path));

/** @type {ImageBuilder | undefined} */
let builder;

/**
 * Compiles and loads only the image builder, which imports no package. The first build of the project may
 * start afterwards, and writes these files again. Resolves to whether it worked.
 */
export async function loadImageBuilder() {
  const [config, folder] = ['tsconfig.image-builder.json', join(WORK, 'compiler')];
  try {
    const compiler = await installCompiler(folder);
    if (compiler === undefined || (await run(process.execPath, [compiler, '-p', config])).code !== 0)
      return false;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  for (const source of JSON.parse(readFileSync(join(ROOT, config), 'utf8')).include)
    compiled(source.replace(/^lib\/(.*)\.ts$/, '$1.js'));
  return true;
}

/**
 * Returns the build spec of the package's image for a release series. The name is the same as in a deploy.
 * @param {string} kind
 * @param {string} series
 * @param {string} [release] a patch release
 * @returns {BuildSpec}
 */
export function specOf(kind, series, release) {
  return compiled('images/recipes.js').buildSpecFor('images', { kind, version: series, release });
}

/**
 * Pulls or builds an image, unless the engine has it. Resolves to its name.
 * @param {BuildSpec} spec
 */
export const provideImage = (spec) => withBuilder((each) => each.install(spec));

/**
 * Resolves to the name of a base image for the Debian release `suite`, e.g. `trixie`.
 * @param {string} suite
 */
export const provideBase = (suite) => withBuilder((each) => each.provideDebian(suite));

/**
 * Pushes an image, unless the registry has its name.
 * @param {(architecture: string) => string} nameFor
 * @param {() => Promise<string>} provide
 */
export const pushIfMissing = (nameFor, provide) =>
  withBuilder(async () => {
    const engine = new (compiled('rollout/agent/engine/docker-command.js').DockerCommand)();
    const architecture = await compiled('images/architectures.js').engineArchitecture(engine);
    const target = nameFor(architecture);
    await compiled('images/registry.js').pushIfMissing(engine, { target, architecture }, provide, say);
    return target;
  });

/** @param {(builder: ImageBuilder) => Promise<string>} work */
async function withBuilder(work) {
  const { ImageBuilder } = compiled('images/image-builder.js');
  const { DockerCommand } = compiled('rollout/agent/engine/docker-command.js');
  const print = (/** @type {string} */ line) => say(`images: ${line}`);
  try {
    builder ??= new ImageBuilder(new DockerCommand(), { recipes: join(ROOT, 'images'), mirrors: {}, print });
    return await work(/** @type {ImageBuilder} */ (builder));
  } catch (error) {
    const expected = [
      compiled('rollout/agent/agent-error.js').AgentError,
      compiled('core/model/errors.js').ValidationError,
    ];
    throw expected.some((kind) => error instanceof kind)
      ? new SetupError(/** @type {Error} */ (error).message)
      : error;
  }
}
