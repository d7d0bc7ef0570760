import { writeTar } from '../../lib/images/tar-file';

/**
 * Writes an archive as `docker save` does.
 * @param images the architecture of each image, by name
 */
export function writeSaved(
  path: string,
  images: Readonly<Record<string, string | undefined>>,
): Promise<void> {
  const manifest = Object.keys(images).map((name, index) => ({
    Config: `blobs/sha256/${index}`,
    RepoTags: [name],
    Layers: ['layer'],
  }));
  return writeTar(path, [
    { name: 'layer', content: 'files' },
    ...Object.values(images).map((architecture, index) => ({
      name: `blobs/sha256/${index}`,
      content: JSON.stringify({ architecture }),
    })),
    { name: 'manifest.json', content: JSON.stringify(manifest) },
  ]);
}
