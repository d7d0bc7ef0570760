import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from '../../scripts/load';

const NAME = `node-v26.1.0-${process.platform}-${process.arch}`;

/**
 * Downloads Node.js 26 from a mirror that lists `sumOf(archive)` as the checksum. Resolves to the unpacked
 * folder.
 */
async function download(sumOf: (archive: Buffer) => string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'node-release-'));
  mkdirSync(join(folder, NAME, 'bin'), { recursive: true });
  writeFileSync(join(folder, NAME, 'bin/node'), 'the program');
  const archive = execFileSync('tar', ['-cz', '-C', folder, NAME]);
  const files: Readonly<Record<string, Buffer | string>> = {
    '/latest-v26.x/SHASUMS256.txt': `00  ${NAME}.tar.xz\n${sumOf(archive)}  ${NAME}.tar.gz\n`,
    [`/latest-v26.x/${NAME}.tar.gz`]: archive,
  };
  const server = createServer(({ url = '' }, response) => response.end(files[url]));
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { downloadNode } = await load<{
    downloadNode: (major: number, directory: string, mirror: string) => Promise<void>;
  }>('node-releases');
  await downloadNode(26, join(folder, 'node'), `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  return join(folder, 'node');
}

describe('an official build of Node.js', () => {
  it('is unpacked without its top folder', async () => {
    const folder = await download((archive) => createHash('sha256').update(archive).digest('hex'));
    expect(readdirSync(folder)).toEqual(['bin']);
    expect(readFileSync(join(folder, 'bin/node'), 'utf8')).toBe('the program');
  });

  it('is rejected with another checksum', async () => {
    await expect(download(() => 'abc')).rejects.toThrow('does not have the SHA-256 abc');
  });
});
