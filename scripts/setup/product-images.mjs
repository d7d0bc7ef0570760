// Images of the products beside RabbitMQ. They are always built here, and only for those who ask for them.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { MAVEN_PRODUCTS, provideMavenImage } from './maven-images.mjs';
import { provideOwnImage } from './own-images.mjs';
import { ROOT } from './paths.mjs';

/** Debian's stable release has this series. stacks/images.ts knows the name too. */
const VALKEY = { name: 'cdktf-brokers/valkey:8.1', directory: join(ROOT, 'images/valkey'), expected: '10 s' };

/** Products by the name of their folder in images/. */
export const PRODUCTS = [...MAVEN_PRODUCTS, 'valkey'];

/**
 * Names the products whose image the stacks among `words` run on this engine. An environment in the folder
 * `environments` needs none, whatever its name: its machines pull from a registry.
 */
export function productsOf(words, environments) {
  const isEnvironment = (word) =>
    ['yaml', 'yml'].some((end) => existsSync(join(environments, `${word}.${end}`)));
  return PRODUCTS.filter((product) => words.some((word) => word.startsWith(product) && !isEnvironment(word)));
}

/**
 * Builds the image of `product` unless the engine has it as it is described now. Resolves to its name.
 * @param {string} product one of `PRODUCTS`
 * @param {{ registry: boolean }} options `registry`: whether one may have the base
 */
export async function provideProductImage(product, options) {
  if (MAVEN_PRODUCTS.includes(product)) return provideMavenImage(product, options);
  await provideOwnImage('images', VALKEY, options);
  return VALKEY.name;
}
