import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { LIBRARY_FOLDER } from '../core/folder';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { SoftwareSpec } from '../core/model/service';
import { filesOf, BuildSpec, Recipe } from './build-spec';

const ABOVE = dirname(LIBRARY_FOLDER);
/** The folder `images` of the package, with one folder for each kind of software. */
export const RECIPES_FOLDER = join(basename(ABOVE) === 'dist' ? dirname(ABOVE) : ABOVE, 'images');

const orders = new Map<string, BuildSpec>();

/**
 * Describes the package's own image for `software`.
 * @throws ValidationError for software or a series without a recipe
 */
export function buildSpecFor(
  subject: ErrorSubject,
  { kind, version }: Pick<SoftwareSpec, 'kind' | 'version'>,
): BuildSpec {
  const key = `${kind}:${version}`;
  const order = orders.get(key) ?? readBuildSpec(subject, kind, version);
  orders.set(key, order);
  return order;
}

function readBuildSpec(subject: ErrorSubject, kind: string, series: string): BuildSpec {
  const read = (file: string): string =>
    readFileSync(join(RECIPES_FOLDER, kind, file), 'utf8').replaceAll('\r\n', '\n');
  const known = existsSync(join(RECIPES_FOLDER, kind, 'series.json'));
  const recipes = JSON.parse(known ? read('series.json') : '{}') as Partial<Record<string, Recipe>>;
  const recipe = recipes[series];
  if (recipe === undefined) {
    const others = known ? `use ${Object.keys(recipes).join(', ')}, or ` : '';
    throw new ValidationError(
      subject,
      `this package builds no image for ${kind} ${series}: ${others}name one in images, e.g. Images.fromRegistry({ ${kind}: 'name:tag' })`,
    );
  }
  const texts = JSON.stringify([recipe, ...filesOf(recipe).map(read)]);
  const digest = createHash('sha256').update(texts).digest('hex').slice(0, 12);
  return { ...recipe, kind, name: `cdktf-brokers/${kind}:${series}-${digest}` };
}
