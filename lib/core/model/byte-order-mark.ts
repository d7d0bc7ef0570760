/** Windows writes these bytes before a text. */
const MARKS = { 'utf-8': 'efbbbf', 'utf-16le': 'fffe', 'utf-16be': 'feff' };

/** Names the encoding that the first bytes of a file announce. Returns undefined without a mark. */
export function markedEncoding(bytes: Uint8Array): string | undefined {
  const head = Buffer.from(bytes.subarray(0, 3)).toString('hex');
  return Object.entries(MARKS).find(([, mark]) => head.startsWith(mark))?.[0];
}
