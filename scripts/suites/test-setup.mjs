// @ts-check
// Sets up what end-to-end files need, stage by stage, so that a file starts as soon as its own stage is there.
import { inspect } from 'node:util';
import { OLDER_SERIES } from '../setup/build-image.mjs';
import { engineImages, provideSeries } from '../setup/images.mjs';
import { exclusively } from '../setup/lock.mjs';
import { provideCheckov } from '../setup/python-tools.mjs';
import { SetupError, say, step } from '../setup/report.mjs';
import { setUp } from '../setup/setup.mjs';
import { provideFrugalBroker, provideTestImages } from '../setup/test-images.mjs';
import { together } from '../setup/together.mjs';

/** @import { Stage } from './table.mjs' */
/** @typedef {Record<string, string | undefined>} Environment */
/**
 * @typedef {object} Stages
 * @property {(stage: Stage) => Promise<Environment | undefined>} environmentOf Resolves to nothing if the stage failed.
 * @property {(stage: Stage) => boolean} isReady
 * @property {Promise<unknown>} ended Resolves when nothing is being built any more.
 */

/** @type {Readonly<Record<Stage, () => Promise<Environment>>>} */
const STEPS = {
  basic: () => setUp({ compile: false }),
  images: () =>
    exclusively('setup of the engine', async () => {
      const { source, rabbitmq } = engineImages();
      await provideTestImages({ registry: source === 'registry' });
      return { BROKERS_FRUGAL_IMAGE: await provideFrugalBroker(rabbitmq) };
    }),
  everything: () =>
    exclusively('setup of the engine', async () => {
      // Its own test tells why it could not be had.
      const checkov = () =>
        provideCheckov().then(
          () => 'there',
          () => 'missing',
        );
      await together(
        () => step('checkov', checkov),
        ...OLDER_SERIES.map((series) => () => provideSeries(series, engineImages())),
      );
      return {};
    }),
};

/**
 * Begins the stages up to the last of `needed`, one after the other. A stage that fails says why, and ends the set-up.
 * @param {readonly Stage[]} needed
 * @returns {Stages}
 */
export function beginStages(needed, steps = STEPS) {
  const order = /** @type {Stage[]} */ (Object.keys(steps));
  const last = Math.max(-1, ...needed.map((stage) => order.indexOf(stage)));
  /** @type {Map<Stage, Promise<Environment | undefined>>} */
  const environments = new Map();
  /** @type {Set<Stage>} */
  const ready = new Set();
  /** @type {Promise<Environment | undefined>} */
  let ended = Promise.resolve({});
  for (const stage of order.slice(0, last + 1)) {
    ended = ended.then(async (before) => {
      if (before === undefined) return undefined;
      try {
        const environment = { ...before, ...(await steps[stage]()) };
        ready.add(stage);
        return environment;
      } catch (error) {
        say(`\n${error instanceof SetupError ? error.message : inspect(error)}`);
        return undefined;
      }
    });
    environments.set(stage, ended);
  }
  return {
    environmentOf: async (stage) => environments.get(stage),
    isReady: (stage) => ready.has(stage),
    ended,
  };
}
