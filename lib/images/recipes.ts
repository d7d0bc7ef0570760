import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_FOLDER } from '../core/folder';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { SoftwareSpec } from '../core/model/hosts/service';
import { omitUndefined } from '../core/model/options/options';
import { filesOf, BuildSpec, Recipe } from './build-spec';
import { ImageOptions } from './image-options';
import { replaceTag } from './image-tag';

/** The folder `images` of the package, with one folder for each kind of software. */
export const RECIPES_FOLDER = join(PACKAGE_FOLDER, 'images');

type Software = Pick<SoftwareSpec, 'kind' | 'version' | 'release'> & { readonly versionIsChecked?: boolean };

const specs = new Map<string, BuildSpec>();

/** Lists the kinds of software for which the package has an image. */
export function listRecipeKinds(): readonly string[] {
  return readdirSync(RECIPES_FOLDER).filter((kind) => existsSync(join(RECIPES_FOLDER, kind, 'series.json')));
}

/** Reads the recipes of one kind of software, by series. */
export function readRecipes(kind: string): Readonly<Record<string, Recipe>> {
  return JSON.parse(readBuildFile(kind, 'series.json')) as Record<string, Recipe>;
}

/**
 * Describes the package's own image for `software`.
 *
 * Debian packages are not pinned, because Debian removes superseded ones. Builds of one recipe therefore
 * differ, and a cluster stays uniform by reusing the build that has this name.
 * @throws ValidationError for software, a series or a source without a recipe
 */
export function buildSpecFor(
  subject: ErrorSubject,
  software: Software,
  options: ImageOptions = {},
): BuildSpec {
  const { kind, version, release, versionIsChecked } = software;
  const key = [kind, version, release, versionIsChecked, options.imageUpdates, options.imageSource].join(' ');
  const spec = specs.get(key) ?? createBuildSpec(subject, software, options);
  specs.set(key, spec);
  return spec;
}

function createBuildSpec(subject: ErrorSubject, software: Software, options: ImageOptions): BuildSpec {
  const { kind, version: series, release, versionIsChecked = false } = software;
  const pinned = selectSource(subject, software, options);
  const isSelectable = versionIsChecked || (pinned.official ?? pinned.base) !== undefined;
  const selected = isSelectable ? release : undefined;
  const { imageUpdates: updates } = options;
  const recipe = {
    ...(selected === undefined ? pinned : selectRelease(pinned, selected)),
    ...omitUndefined({ updates }),
  };
  const texts = JSON.stringify([recipe, ...filesOf(recipe).map((file) => readBuildFile(kind, file))]);
  const digest = createHash('sha256').update(texts).digest('hex').slice(0, 12);
  const version = selected ?? series;
  const tag = [version, updates, digest].filter(Boolean).join('-');
  return {
    ...recipe,
    kind,
    version,
    expected: versionIsChecked ? version : series,
    name: `cdktf-brokers/${kind}:${tag}`,
    ...(pinned.debian !== readRecipe(subject, software).debian && { hasDebianBuild: true }),
  };
}

function selectRelease(recipe: Recipe, release: string): Recipe {
  const retag = (image: string | undefined): string | undefined => image && replaceTag(image, release);
  return {
    ...recipe,
    ...omitUndefined({ official: retag(recipe.official), base: retag(recipe.base) }),
    release,
  };
}

/** Returns the recipe without the source that the user has not chosen. */
function selectSource(subject: ErrorSubject, software: Software, { imageSource }: ImageOptions): Recipe {
  const recipe = readRecipe(subject, software);
  const { official, base, debian, ...common } = recipe;
  if (imageSource === undefined || (official ?? base) === undefined) return recipe;
  if (imageSource === 'official') return { ...omitUndefined({ official, base }), ...common };
  if (debian !== undefined) return { debian, ...common };
  throw new ValidationError(
    subject,
    `imageSource is 'debian', but Debian has no ${software.kind} ${software.version}: use 'official', or another version`,
  );
}

function readRecipe(subject: ErrorSubject, { kind, version: series }: Software): Recipe {
  const known = listRecipeKinds().includes(kind);
  const recipes = known ? readRecipes(kind) : {};
  const recipe = recipes[series];
  if (recipe !== undefined) return recipe;
  const others = known ? `use ${Object.keys(recipes).join(', ')}, or ` : '';
  throw new ValidationError(
    subject,
    `this package builds no image for ${kind} ${series}: ${others}name one in images, ` +
      `e.g. Images.fromRegistry({ ${kind}: 'name:tag' }) (images.${kind} in YAML)`,
  );
}

function readBuildFile(kind: string, file: string): string {
  return readFileSync(join(RECIPES_FOLDER, kind, file), 'utf8').replaceAll('\r\n', '\n');
}
