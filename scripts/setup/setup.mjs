// Installs everything that `npm run demo` and `npm test` need on a machine. A step is skipped if its result
// already exists.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { run } from './command.mjs';
import { assertContainerAddresses } from './container-addresses.mjs';
import { credentialsByOldNames } from './credentials.mjs';
import { installDependencies } from './dependencies.mjs';
import { provideEngine } from './engine.mjs';
import { loadImageBuilder } from './image-builder.mjs';
import { OLDER_SERIES, provideImages, provideSeries } from './images.mjs';
import { exclusively } from './lock.mjs';
import { ROOT, addProgramsToPath } from './paths.mjs';
import { provideProviders } from './provider.mjs';
import { SetupError, say, secondsSince, step } from './report.mjs';
import { provideSimulatorImages } from './simulator-images.mjs';
import { checkSystem } from './system.mjs';
import { provideTerraform } from './terraform.mjs';
import { provideTestImages } from './test-images.mjs';
import { together } from './together.mjs';

// At import, because some scripts copy the environment before they call `setUp`.
addProgramsToPath();

const done = new Map();

/**
 * Sets up what is missing. Options:
 * - `engine: false` skips Docker and the images, and also Terraform unless `terraform: true`
 * - `compile: false` skips compiling
 * - `simulator: true` adds the images of simulated machines
 * - `products: ['kafka']` adds the images of these products
 * - `tests: true` adds everything that only the tests need
 * - `addresses: true` fails unless containers can be reached by their own addresses, as the simulator and
 *   those tests need
 *
 * Resolves to the environment variables that `cdktf` needs. A second call with the same options returns the
 * first result.
 * @throws SetupError with one sentence that states what to install or do
 */
export function setUp({
  engine = true,
  terraform = engine,
  compile = true,
  simulator = false,
  tests = false,
  addresses = simulator || tests,
  products = /** @type {string[]} */ ([]),
} = {}) {
  const wanted = { engine, terraform, compile, simulator, tests, addresses, products };
  return once(JSON.stringify(wanted), () => allSteps(wanted));
}

function once(name, work) {
  const known = done.get(name) ?? work();
  done.set(name, known);
  return known;
}

async function allSteps({ engine, terraform, compile, ...needs }) {
  const started = performance.now();
  await once('system', checkSystem);
  // Run the quick checks first, so that a missing program is reported before the long steps.
  const found = terraform || engine ? await once('terraform', provideTerraform) : undefined;
  // A new clone builds its images while it installs its packages and compiles.
  const isNew = engine && compile && !existsSync(join(ROOT, 'dist'));
  const early = Promise.resolve(isNew && exclusively('image builder', loadImageBuilder));
  const installed = once('packages', () => exclusively('setup', installDependencies));
  const prepared = Promise.all([installed, early]).then(() => compile && exclusively('setup', build));
  const builderReady = async () => (await early) || prepared;
  const [, onEngine] = await together(
    () => prepared,
    () => engine && exclusively('setup of the engine', () => engineWith(found, needs, builderReady)),
  );
  say(`set up in ${secondsSince(started)}`);
  return { CHECKPOINT_DISABLE: '1', ...credentialsByOldNames(process.env), ...found?.env, ...onEngine };
}

/** Resolves to the environment in which Terraform finds the engine and the providers. */
async function engineWith(terraform, { addresses, ...images }, builderReady) {
  const environment = await provideEngine();
  if (addresses) await assertContainerAddresses();
  const [provider] = await together(
    () => provideProviders(terraform),
    () => builderReady().then(() => allImages(images)),
  );
  return { ...environment, ...provider };
}

async function allImages({ simulator, tests, products }) {
  await provideImages();
  await together(
    // The tests' images include the next two.
    () => tests && provideTestImages(),
    ...(tests ? [] : products).map((product) => () => provideSeries(product)),
    () => simulator && !tests && provideSimulatorImages(),
    ...(tests ? OLDER_SERIES : []).map((series) => () => provideSeries('rabbitmq', series)),
  );
}

/** Compiles the project. */
async function build() {
  await step('compiling', async () => {
    const { code, stdout, stderr } = await run(process.execPath, ['scripts/build.mjs']);
    if (code === 0) return;
    const errors = `${stdout}${stderr}`.trim().split('\n').slice(0, 20).join('\n');
    throw new SetupError(`The project does not compile: correct this, then run it again.\n${errors}`);
  });
}
