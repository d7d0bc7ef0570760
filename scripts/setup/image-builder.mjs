// @ts-check
// Gives the scripts of the checkout the package's image builder, lib/images. The project must be compiled.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { ROOT } from './paths.mjs';
import { SetupError, say } from './report.mjs';

/** @import { ImageOrder } from '../../lib/images/order.js' */
/** @import { ImageWorkshop } from '../../lib/images/workshop.js' */

/** @param {string} path */
const compiled = (path) => createRequire(import.meta.url)(join(ROOT, 'dist/lib', path));

/** @type {ImageWorkshop | undefined} */
let builder;

/**
 * Describes the package's image of a release series. Its name is the one that a deploy gives it.
 * @param {string} kind
 * @param {string} series
 * @returns {ImageOrder}
 */
export function specOf(kind, series) {
  return compiled('images/recipes.js').orderFor('images', { kind, version: series });
}

/**
 * Pulls or builds an image, unless the engine has it. Resolves to its name.
 * @param {ImageOrder} spec
 */
export const provideImage = (spec) => withBuilder((each) => each.provide(spec));

/**
 * Resolves to the name of an image of Debian's release `suite`, e.g. `trixie`.
 * @param {string} suite
 */
export const provideBase = (suite) => withBuilder((each) => each.provideDebian(suite));

/** @param {(builder: ImageWorkshop) => Promise<string>} work */
async function withBuilder(work) {
  const { ImageWorkshop } = compiled('images/workshop.js');
  const { DockerCommand } = compiled('rollout/agent/docker-command.js');
  const print = (/** @type {string} */ line) => say(`images: ${line}`);
  try {
    builder ??= new ImageWorkshop(new DockerCommand(), { recipes: join(ROOT, 'images'), mirrors: {}, print });
    return await work(/** @type {ImageWorkshop} */ (builder));
  } catch (error) {
    const expected = [
      compiled('rollout/agent/engine.js').AgentError,
      compiled('core/model/errors.js').ValidationError,
    ];
    throw expected.some((kind) => error instanceof kind)
      ? new SetupError(/** @type {Error} */ (error).message)
      : error;
  }
}
