import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { ROOT } from '../../scripts/load';

/** The text of `environments/prod.yaml`. */
export const PROD_TEXT = readFileSync(join(ROOT, 'environments', 'prod.yaml'), 'utf8');

/** Returns the values of that file, with `keys` replaced in its cluster's entry and `top` at its top level. */
export function prodFile(keys: object = {}, top: object = {}): object {
  const file = parse(PROD_TEXT) as { readonly clusters: { readonly rabbitmq: object } };
  return { ...file, clusters: { rabbitmq: { ...file.clusters.rabbitmq, ...keys } }, ...top };
}
