import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { Readable, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { Header, pack } from 'tar-stream';

const CHUNK_BYTES = 1024 * 1024;

/** One member of a `tar` archive. Content that comes as a stream needs a `size`. */
export interface TarEntry extends Partial<Header> {
  readonly name: string;
  readonly content?: string | AsyncIterable<unknown>;
}

/** Opens the file at `path` as the member `name`. */
export function fileEntry(name: string, path: string): TarEntry {
  const { size, mode, mtime } = statSync(path);
  const content = createReadStream(path, { highWaterMark: Math.min(size + 1, CHUNK_BYTES) });
  return { name, size, mode: mode & 0o777, mtime, content };
}

/** Writes an archive that only its owner may read. Holds no whole member in memory. */
export async function writeTar(
  path: string,
  entries: Iterable<TarEntry> | AsyncIterable<TarEntry>,
  ...filters: readonly Transform[]
): Promise<void> {
  const archive = pack();
  const fill = async (): Promise<void> => {
    for await (const { content = '', ...header } of entries) {
      if (typeof content === 'string') archive.entry(header, content).on('error', () => undefined);
      else await pipeline(content, archive.entry(header) as unknown as NodeJS.WritableStream);
    }
    archive.finalize();
  };
  const written = pipeline([Readable.from(archive), ...filters, createWriteStream(path, { mode: 0o600 })]);
  // A full disk fails both sides, and only the writer knows why.
  fill().catch((error: unknown) => {
    archive.destroy(error as Error);
  });
  await written;
}
