import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suppliedFile } from '../../lib/rollout/operator/supplied-file';

const TEXT = '{"queues":[{"name":"订单"}]}';
const folder = mkdtempSync(join(tmpdir(), 'brought-'));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function bring(bytes: Buffer): Promise<Buffer> {
  writeFileSync(join(folder, 'file'), bytes);
  return suppliedFile(join(folder, 'file'));
}

describe('a file for a restore', () => {
  it.each([
    ['UTF-8', Buffer.from(`\ufeff${TEXT}`)],
    ['UTF-16LE', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
  ])('may be saved by Windows in %s', async (_, bytes) => {
    expect(String(await bring(bytes))).toBe(TEXT);
  });

  it('keeps binary data unchanged', async () => {
    const dump = Buffer.from('REDIS0011\xff\xfe\0', 'latin1');
    expect(await bring(dump)).toEqual(dump);
  });
});
