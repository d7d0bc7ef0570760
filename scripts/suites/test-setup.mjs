// @ts-check
// Sets up what end-to-end files need.
import { inspect } from 'node:util';
import { installPackages } from '../setup/apt.mjs';
import { which } from '../setup/command.mjs';
import { OLDER_SERIES, provideSeries } from '../setup/images.mjs';
import { exclusively } from '../setup/lock.mjs';
import { provideCheckov } from '../setup/python-tools.mjs';
import { SetupError, say, step } from '../setup/report.mjs';
import { setUp } from '../setup/setup.mjs';
import { hasApt, isRoot } from '../setup/system.mjs';
import { provideFrugalBroker, providePromtool, provideTestImages } from '../setup/test-images.mjs';
import { together } from '../setup/together.mjs';

/** @import { TestFile } from './files.mjs' */
/** @typedef {Record<string, string | undefined>} Environment */

/**
 * Resolves to the environment variables for the tests. If setup fails, prints why and resolves to undefined.
 * @param {readonly TestFile[]} files
 * @returns {Promise<Environment | undefined>}
 */
export async function setUpFor(files) {
  try {
    const isQuick = files.every(({ suite }) => suite === 'quick');
    const environment = await setUp({ compile: false, addresses: !isQuick });
    if (isQuick) return environment;
    const isCi = files.every(({ suite, variables }) => suite === 'ci' && variables?.['BROKERS_TEST_SMOKE']);
    return await exclusively('setup of the engine', async () => {
      await together(provideTestImages, () => isCi || provideTheRest());
      return { ...environment, BROKERS_FRUGAL_IMAGE: await provideFrugalBroker() };
    });
  } catch (error) {
    say(`\n${error instanceof SetupError ? error.message : inspect(error)}`);
    return undefined;
  }
}

/**
 * Installs the tools that CI does not need. A test that needs checkov or Chromium reports if it is missing.
 */
async function provideTheRest() {
  const checkov = () =>
    provideCheckov().then(
      () => 'there',
      () => 'missing',
    );
  const hasBrowser = process.env['CHROMIUM'] !== undefined || which('chromium') !== undefined;
  await together(
    () => step('checkov', checkov),
    () => hasBrowser || !isRoot() || !hasApt() || installPackages(['chromium']).catch(() => undefined),
    providePromtool,
    ...OLDER_SERIES.map((series) => () => provideSeries('rabbitmq', series)),
    ...['monitoring', 'exporter', 'backup'].map((kind) => () => provideSeries(kind)),
  );
}
