import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suppliedFile } from '../../lib/rollout/operator/supplied-file';

const TEXT = '{"queues":[{"name":"订单"}]}';
const folder = mkdtempSync(join(tmpdir(), 'brought-'));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function bring(name: string, bytes: Buffer): Promise<Buffer> {
  writeFileSync(join(folder, name), bytes);
  return suppliedFile(join(folder, name));
}

describe('a file for a restore', () => {
  it('may be JSON with a byte order mark', async () => {
    expect(String(await bring('old.json', Buffer.from(`\ufeff${TEXT}`)))).toBe(TEXT);
  });

  it('keeps binary data unchanged', async () => {
    const dump = Buffer.from('REDIS0011\xff\xfe\0', 'latin1');
    expect(await bring('dump.rdb', dump)).toEqual(dump);
  });
});
