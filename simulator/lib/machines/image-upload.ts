import { createHash } from 'node:crypto';
import { createReadStream, mkdtempDisposableSync, readFileSync, statSync } from 'node:fs';
import { IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { must } from '../../../scripts/command';

const TYPES = {
  manifest: 'application/vnd.docker.distribution.manifest.v2+json',
  config: 'application/vnd.docker.container.image.v1+json',
  layer: 'application/vnd.docker.image.rootfs.diff.tar',
} as const;

/** The registry endpoint that images are uploaded to. */
export interface RegistryDoor {
  /** E.g. `http://172.30.20.5:5000`. */
  readonly url: string;
  /** The registry's certificate as PEM, if it uses HTTPS. */
  readonly authority?: string;
}

/** A file of an image, as described in a manifest. */
interface Blob {
  readonly mediaType: string;
  readonly size: number;
  readonly digest: string;
}

/**
 * Uploads an image from the engine to a registry with uncompressed layers. `docker push` would compress them
 * and each machine would decompress them, which on two cores takes longer than booting a cluster.
 * @param image e.g. `cdktf-brokers/proxy:3.2`
 * @param repository e.g. `brokers/proxy`
 */
export async function uploadImage(
  image: string,
  door: RegistryDoor,
  repository: string,
  tag: string,
): Promise<void> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'image-'));
  await must('sh', '-c', 'docker save "$1" | tar -x -C "$2"', 'save', image, folder.path);
  const [saved] = JSON.parse(readFileSync(join(folder.path, 'manifest.json'), 'utf8')) as [
    { readonly Config: string; readonly Layers: readonly string[] },
  ];
  const configuration = readFileSync(join(folder.path, saved.Config));
  const { rootfs } = JSON.parse(configuration.toString()) as {
    rootfs: { readonly diff_ids: readonly string[] };
  };
  const put = async (mediaType: string, file: string, digest: string): Promise<Blob> => {
    await putBlob(door, repository, join(folder.path, file), digest);
    return { mediaType, size: statSync(join(folder.path, file)).size, digest };
  };
  const config = await put(
    TYPES.config,
    saved.Config,
    `sha256:${createHash('sha256').update(configuration).digest('hex')}`,
  );
  const layers: Blob[] = [];
  for (const [index, file] of saved.Layers.entries())
    layers.push(await put(TYPES.layer, file, rootfs.diff_ids[index] ?? ''));
  const manifest = JSON.stringify({ schemaVersion: 2, mediaType: TYPES.manifest, config, layers });
  await send(door, 'PUT', `/v2/${repository}/manifests/${tag}`, { type: TYPES.manifest, body: manifest });
}

async function putBlob(door: RegistryDoor, repository: string, file: string, digest: string): Promise<void> {
  const { headers } = await send(door, 'POST', `/v2/${repository}/blobs/uploads/`);
  const place = new URL(headers.location ?? '', door.url);
  place.searchParams.set('digest', digest);
  await send(door, 'PUT', `${place.pathname}${place.search}`, { type: 'application/octet-stream', file });
}

/** @throws Error with the registry's response when it rejects the upload */
async function send(
  { url, authority }: RegistryDoor,
  method: string,
  path: string,
  content: { readonly type?: string; readonly body?: string; readonly file?: string } = {},
): Promise<IncomingMessage> {
  const { type = 'application/octet-stream', body = '', file } = content;
  const length = file === undefined ? Buffer.byteLength(body) : statSync(file).size;
  const options = {
    method,
    ...(authority === undefined ? {} : { ca: authority }),
    headers: { 'content-type': type, 'content-length': length },
  };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = (authority === undefined ? httpRequest : httpsRequest)(url + path, options, resolve);
    request.on('error', reject);
    if (file === undefined) request.end(body);
    else createReadStream(file).on('error', reject).pipe(request);
  });
  const said = await text(answer);
  if ((answer.statusCode ?? 500) >= 300)
    throw new Error(`${method} ${path}: ${String(answer.statusCode)} ${said}`);
  return answer;
}
