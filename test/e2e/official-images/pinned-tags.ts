import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Recipe } from '../../../lib/images/build-spec';
import { listRecipeKinds, RECIPES_FOLDER } from '../../../lib/images/recipes';

/** Reads the recipes of one kind of image, by series. */
export function readRecipes(kind: string): Readonly<Record<string, Recipe>> {
  const text = readFileSync(join(RECIPES_FOLDER, kind, 'series.json'), 'utf8');
  return JSON.parse(text) as Record<string, Recipe>;
}

/** Lists every image of Docker Hub that a deploy can pull. */
export function listPinnedTags(): readonly string[] {
  const tags = listRecipeKinds()
    .flatMap((kind) => Object.values(readRecipes(kind)))
    .flatMap(({ official, base, debian, programs = {} }) => [
      official,
      base,
      debian && `debian:${debian}-slim`,
      ...Object.values(programs),
    ]);
  return [...new Set(tags.filter((tag) => tag !== undefined))].sort();
}
