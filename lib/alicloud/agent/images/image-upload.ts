import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { formatBytes } from '../../../core/model/text/sizes';
import { ImageBuilder } from '../../../images/image-builder';
import { archiveProblem, saveImages } from '../../../images/saved-images';
import { DockerCommand } from '../../../rollout/agent/engine/docker-command';
import { Engine } from '../../../rollout/agent/engine/engine';
import { createTemporaryFolder } from '../../../rollout/agent/process/shutdown';
import { RollOutIo } from '../../../rollout/rules/control';
import { ObjectFile, OssApi } from '../api/oss-api';
import { OnProgress, printProgress } from '../api/transfer-progress';
import { openBucket } from '../open-bucket';
import { removeNeedlessParts } from './abandoned-parts';
import { assertSourcesKept } from './image-checks';
import { listOnlineMachines } from './image-hosts';
import { ImageHosts, ImageUpload } from '../input';

/** Runs an upload with the local Docker engine and the provider's credentials. */
export async function uploadImages(
  request: ImageUpload,
  hosts: ImageHosts | undefined,
  variables: NodeJS.ProcessEnv,
  io: RollOutIo,
): Promise<void> {
  const oss = await openBucket(request, variables);
  if (hosts?.images.some(({ keepsSource }) => keepsSource) === true)
    await assertSourcesKept(hosts, await listOnlineMachines(hosts, request.identity));
  await fillBucket(oss, new DockerCommand(), request, io);
  const stored = request.images.map(({ name }) => archiveKey(name));
  await removeNeedlessParts(oss, request.bucket, stored, io);
}

/**
 * Builds and uploads the images that are missing from the bucket, or are for another architecture. Does not
 * need Docker if the bucket has them all.
 * @throws AgentError with the step that failed
 */
export async function fillBucket(
  oss: OssApi,
  engine: Engine,
  { bucket, recipes, mirrors, images }: ImageUpload,
  io: RollOutIo,
): Promise<void> {
  const print = (line: string): void => {
    io.print(line);
  };
  const follow = (label: string): OnProgress => printProgress(label, print, () => io.now());
  const builder = new ImageBuilder(engine, { recipes, mirrors, print });
  const missing: ImageUpload['images'][number][] = [];
  for (const image of images) {
    const { name, architecture } = image;
    const key = archiveKey(name);
    const stored = await oss.find(key);
    if (stored !== undefined) {
      // Earlier releases did not verify archives or record their architecture.
      const problem =
        stored.architecture === architecture
          ? undefined
          : await checkStoredArchive(oss, key, architecture, follow(`${name}: downloaded`));
      if (problem === undefined) {
        print(`${name}: already in bucket ${bucket}`);
        continue;
      }
      print(`${name}: replacing the archive in bucket ${bucket}, because ${problem}`);
    }
    missing.push(image);
  }
  const builds = missing.map(({ name, order, architecture }) => ({
    name,
    architecture,
    build: builder.provide(order, architecture),
  }));
  // An image that has been built is uploaded even if a later one has failed.
  await Promise.allSettled(builds.map(({ build }) => build));
  for (const { name, architecture, build } of builds) {
    const built = await build;
    await engine.require(['tag', built, name], `cannot tag ${built} as ${name}`);
    await inTemporaryFolder(async (folder) => {
      print(`${name}: compressing`);
      const archive = await pack(engine, name, architecture, folder);
      print(`${name}: uploading ${formatBytes(archive.bytes)} to bucket ${bucket}`);
      await oss.put(archiveKey(name), { ...archive, onProgress: follow(`${name}: uploaded`) });
      print(`${name}: upload complete`);
    });
  }
}

/** Returns the key of an image's archive. fetch-image.py finds it by the same rule. */
export function archiveKey(image: string): string {
  return `${image.replace(':', '/')}.tar.gz`;
}

/** Downloads an archive, and says why it is not for `architecture`. */
function checkStoredArchive(
  oss: OssApi,
  key: string,
  architecture: string,
  onProgress: OnProgress,
): Promise<string | undefined> {
  return inTemporaryFolder(async (folder) => {
    const path = join(folder, 'stored.tar.gz');
    await oss.download(key, path, onProgress);
    return archiveProblem(createReadStream(path).pipe(createGunzip()), architecture);
  });
}

async function inTemporaryFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = createTemporaryFolder('brokers-archive-');
  try {
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Writes a compressed archive of an image into `folder`. */
async function pack(
  engine: Engine,
  name: string,
  architecture: string,
  folder: string,
): Promise<Omit<ObjectFile, 'onProgress'>> {
  const [saved, path] = [join(folder, 'image.tar'), join(folder, 'image.tar.gz')];
  await saveImages(engine, [name], architecture, saved);
  const sha256 = createHash('sha256');
  await pipeline(
    createReadStream(saved),
    createGzip(),
    async function* (chunks: AsyncIterable<Buffer>) {
      for await (const chunk of chunks) {
        sha256.update(chunk);
        yield chunk;
      }
    },
    createWriteStream(path),
  );
  return {
    path,
    architecture,
    bytes: statSync(path).size,
    sha256: sha256.digest('hex'),
  };
}
