import { createReadStream, existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { pipeline } from 'node:stream';
import { extract } from 'tar-stream';
import { AgentError } from '../rollout/agent/agent-error';
import { imageProblem, MANIFEST, SavedImage, shortName } from './saved-images';
import { fileEntry, TarEntry, writeTar } from './tar-file';
import { TransferredImage, IImageStore, ImageArchive } from './wanted-image';

const NAMES = 'names.json';

/** Lists the files that a `BundleStore` needs in `folder` for the images of one architecture. */
export async function* storeEntries(folder: string, { path, names }: ImageArchive): AsyncGenerator<TarEntry> {
  const members = extract();
  // The loop below gets the error.
  pipeline(createReadStream(path), members as unknown as NodeJS.WritableStream, () => undefined);
  for await (const member of members) {
    const { type, size, linkname } = member.header;
    const name = posix.join(folder, member.header.name);
    if (type === 'file') yield { name, size, content: member };
    else member.resume();
    if (type === 'symlink') yield { name, type, linkname };
  }
  yield { name: posix.join(folder, NAMES), content: JSON.stringify(names) };
}

/** Takes images from an unpacked bundle, without Docker. An archive gets only the layers of its images. */
export class BundleStore implements IImageStore {
  public constructor(private readonly folder: string) {}

  public async save(
    images: readonly TransferredImage[],
    architecture: string,
    path: string,
  ): Promise<Record<string, string>> {
    const folder = join(this.folder, architecture);
    const read = (file: string): unknown => JSON.parse(readFileSync(requireFile(folder, file), 'utf8'));
    if (!existsSync(folder)) {
      throw new AgentError(
        `the bundle has no images for ${architecture}: ` +
          `create a new one in the original project, with bundle --architecture ${architecture}`,
      );
    }
    const known = read(NAMES) as Partial<Record<string, string>>;
    const saved = read(MANIFEST) as readonly SavedImage[];
    const names: Record<string, string> = {};
    const manifest = images.map(({ name }): SavedImage => {
      const tag = shortName(known[name] ?? '');
      const image = saved.find(({ RepoTags }) => RepoTags?.map(shortName).includes(tag));
      if (image === undefined) {
        throw new AgentError(
          `the bundle has no image ${name} for ${architecture}: ` +
            'make the same change in the original project, create a bundle there, and unpack it over this folder',
        );
      }
      const config = readFileSync(requireFile(folder, image.Config), 'utf8');
      const problem = imageProblem(image, config, architecture);
      if (problem !== undefined) {
        throw new AgentError(
          `the bundle's images for ${architecture} are wrong, since ${problem}: ` +
            `create a new one in the original project, with bundle --architecture ${architecture}`,
        );
      }
      names[name] = tag;
      return { Config: image.Config, RepoTags: [tag], Layers: image.Layers };
    });
    await writeTar(path, entriesOf(folder, manifest));
    return names;
  }
}

function* entriesOf(folder: string, manifest: readonly SavedImage[]): Generator<TarEntry> {
  for (const file of new Set(manifest.flatMap(({ Config, Layers }) => [Config, ...Layers])))
    yield fileEntry(file, requireFile(folder, file));
  yield { name: MANIFEST, content: JSON.stringify(manifest) };
}

function requireFile(folder: string, file: string): string {
  const path = join(folder, file);
  if (existsSync(path)) return path;
  throw new AgentError(`${path} is missing from the bundle: unpack it again`);
}
