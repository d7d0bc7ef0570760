import { listRecipeKinds, readRecipes } from '../../../lib/images/recipes';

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
