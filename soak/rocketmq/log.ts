import { expect } from 'vitest';
import { must } from '../../scripts/command';
import { request } from '../../test/e2e/rocketmq/servers';

const STATUS = 28;
/** Prints a digest of each block of a part of the log. */
const DIGESTS = `
import glob, hashlib, os, sys
place, end = int(sys.argv[1]), int(sys.argv[2])
for path in sorted(glob.glob('/var/lib/rocketmq/store/commitlog/*')):
  first = int(os.path.basename(path))
  with open(path, 'rb') as file:
    while first <= place < min(end, first + os.path.getsize(path)):
      file.seek(place - first)
      block = file.read(min(4096, end - place))
      print(place, hashlib.sha256(block).hexdigest())
      place += len(block)
`;

/** Returns the first offset and the end offset of the log of the broker in a container. */
async function boundsOf(container: string): Promise<readonly [first: number, end: number]> {
  const [, body] = await request(container, STATUS, {});
  const { table } = JSON.parse(body) as { readonly table: Readonly<Record<string, string>> };
  return [Number(table['commitLogMinOffset']), Number(table['commitLogMaxOffset'])];
}

/**
 * Expects that in-sync brokers have the same messages at the same offsets, because any of them may have to
 * deliver a message that another one has stored.
 */
export async function expectSameLog(brokers: readonly string[]): Promise<void> {
  const bounds = await Promise.all(brokers.map(boundsOf));
  const first = Math.max(...bounds.map(([from]) => from));
  const end = Math.min(...bounds.map(([, to]) => to));
  expect(end).toBeGreaterThan(first);
  const [one, ...others] = await Promise.all(
    brokers.map((name) => must('docker', 'exec', name, 'python3', '-c', DIGESTS, String(first), String(end))),
  );
  for (const other of others) expect(other).toBe(one);
}
