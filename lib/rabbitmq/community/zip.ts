/** Reads a ZIP archive as PKWARE's APPNOTE describes it, without ZIP64 and encryption. */
import { crc32, inflateRawSync } from 'node:zlib';
import { LIMITS } from '../../core/model/input-limits';

const END_SIGNATURE = Buffer.from('PK\x05\x06', 'latin1');
const ENTRY_SIGNATURE = 0x02_01_4b_50;
const METHOD_STORED = 0;

/** A file or folder in an archive. */
export interface ZipEntry {
  readonly path: string;
  readonly content: Buffer;
}

/** Unpacks `archive`. @throws Error when it is not a ZIP archive, is damaged, or unpacks to too much */
export function zipEntries(archive: Buffer): readonly ZipEntry[] {
  const end = archive.lastIndexOf(END_SIGNATURE);
  if (end < 0) throw new Error('it is not a ZIP archive, or is truncated');
  let next = archive.readUInt32LE(end + 16);
  let bytes = 0;
  return Array.from({ length: archive.readUInt16LE(end + 10) }, () => {
    const entry = archive.subarray(next);
    if (entry.readUInt32LE(0) !== ENTRY_SIGNATURE) throw new Error('it is damaged');
    bytes += entry.readUInt32LE(24);
    if (bytes > LIMITS.pluginBytes)
      throw new Error(`it unpacks to more than ${LIMITS.pluginBytes / 2 ** 20} MiB`);
    const pathEnd = 46 + entry.readUInt16LE(28);
    next += pathEnd + entry.readUInt16LE(30) + entry.readUInt16LE(32);
    const content = contentOf(archive, entry);
    if (content.length !== entry.readUInt32LE(24) || crc32(content) !== entry.readUInt32LE(16))
      throw new Error('it is damaged');
    return { path: entry.toString('utf8', 46, pathEnd), content };
  });
}

function contentOf(archive: Buffer, entry: Buffer): Buffer {
  const header = archive.subarray(entry.readUInt32LE(42));
  const start = 30 + header.readUInt16LE(26) + header.readUInt16LE(28);
  const data = header.subarray(start, start + entry.readUInt32LE(20));
  if (entry.readUInt16LE(10) === METHOD_STORED) return data;
  return inflateRawSync(data, { maxOutputLength: entry.readUInt32LE(24) + 1 });
}
