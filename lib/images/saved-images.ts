/** Writes and reads the archives of `docker save`. */
import { createReadStream } from 'node:fs';
import { posix } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import { AgentError, Engine, engineReason, TIMED_OUT } from '../rollout/agent/engine';
import { TRANSFER_SECONDS } from './architectures';

/** Lists the images of an archive. */
export const MANIFEST = 'manifest.json';
/** A larger member is a layer. */
const MOST_JSON_BYTES = 4 * 1024 * 1024;

/** An entry of the manifest. */
export interface SavedImage {
  readonly Config: string;
  readonly RepoTags: readonly string[] | null;
  readonly Layers: readonly string[];
}

/**
 * Saves the images `names` for one architecture to `path`, and verifies the archive.
 * @throws AgentError when the engine cannot save them, or saves another architecture
 */
export async function saveImages(
  engine: Engine,
  names: readonly string[],
  architecture: string,
  path: string,
): Promise<void> {
  const save = (...options: readonly string[]): ReturnType<Engine['run']> =>
    engine.run(['save', `--output=${path}`, ...options, ...names], undefined, TRANSFER_SECONDS);
  // The containerd image store keeps several architectures under one name, and prefers the engine's own.
  const chosen = await save(`--platform=linux/${architecture}`);
  // Docker 27 and older have no such option.
  const saved = chosen.code === 0 || chosen.code === TIMED_OUT ? chosen : await save();
  const problem =
    saved.code === 0
      ? await archiveProblem(createReadStream(path), architecture)
      : engineReason(saved.stderr);
  if (problem === undefined) return;
  const advice =
    saved === chosen
      ? ''
      : `. \`docker save --platform\` failed too (${engineReason(chosen.stderr)}). With the containerd image store, ` +
        'use Docker 28 or later as client and engine, and unset DOCKER_API_VERSION';
  throw new AgentError(`${names.join(', ')} cannot be saved for ${architecture}: ${problem}${advice}`);
}

/** Says why an uncompressed archive is not for `architecture`. Resolves to nothing if all its images are. */
export async function archiveProblem(archive: Readable, architecture: string): Promise<string | undefined> {
  const documents = new Map<string, string>();
  const members = extract();
  // The loop below gets the error.
  pipeline(archive, members as unknown as NodeJS.WritableStream, () => undefined);
  try {
    for await (const member of members) {
      const { name, size } = member.header;
      const content = size > MOST_JSON_BYTES ? '' : await text(member);
      if (/^\s*[[{]/.test(content)) documents.set(posix.normalize(name), content);
      member.resume();
    }
    const manifest = JSON.parse(documents.get(MANIFEST) ?? '[]') as readonly SavedImage[];
    if (manifest.length === 0) return 'the archive lists no image';
    return manifest
      .map((image) => imageProblem(image, documents.get(posix.normalize(image.Config)), architecture))
      .find((problem) => problem !== undefined);
  } catch (error) {
    return `the archive cannot be read: ${(error as Error).message}`;
  }
}

/** Says why a saved image is not for `architecture`. @param config the content of its `Config` file */
export function imageProblem(
  { RepoTags }: SavedImage,
  config: string | undefined,
  architecture: string,
): string | undefined {
  const { architecture: found = 'an unknown architecture' } = JSON.parse(config ?? '{}') as {
    readonly architecture?: string;
  };
  return found === architecture ? undefined : `the archive has ${RepoTags?.[0] ?? 'an image'} for ${found}`;
}
