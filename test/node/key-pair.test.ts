import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { pythonModule } from '../../lib/core/node/python-module';
import { CommandResult, must, run } from '../../scripts/command';
import { Authority, Pair } from '../certificates/authority';

const PROGRAM = `
from pathlib import Path
from key_pair import read_pair
from node_command import main
main({"read": lambda: print(read_pair(Path("given"), Path("accepted"), "Kafka").text(), end="")})`;

const folder = mkdtempSync(join(tmpdir(), 'brokers-key-pair-'));
for (const { name, text } of ['node_command', 'key_pair'].map(pythonModule))
  writeFileSync(join(folder, name), text);
const authority = new Authority('signer');
const pair = authority.issue('broker', '');
const expired = authority.issue('broker', '', [2020, 2021]);

afterAll(() => {
  authority.remove();
});

function read({ key, cert }: Pair, accepted = ''): Promise<CommandResult> {
  writeFileSync(join(folder, 'given'), key + cert);
  writeFileSync(join(folder, 'accepted'), accepted);
  return run('python3', ['-c', PROGRAM, 'read'], { cwd: folder });
}

async function selfSigned(kind: string): Promise<Pair> {
  const file = join(folder, 'key');
  const cert = await must(
    'openssl',
    'req',
    '-x509',
    '-newkey',
    kind,
    '-nodes',
    '-subj',
    '/CN=a',
    '-keyout',
    file,
  );
  return { cert, key: readFileSync(file, 'utf8') };
}

describe('the pair of a Java server', () => {
  it('keeps its chain, and gets a traditional key as PKCS #8', async () => {
    const file = join(folder, 'key');
    writeFileSync(file, pair.key);
    const key = `${await must('openssl', 'pkey', '-traditional', '-in', file)}\n`;
    expect(key).toContain('BEGIN EC PRIVATE KEY');
    const { stdout } = await read({ key, cert: pair.cert + authority.certificate });
    expect(stdout).toBe(pair.key + pair.cert + authority.certificate);
  });

  it('may have an RSA key', async () => {
    expect(await read(await selfSigned('rsa:2048'))).toMatchObject({ code: 0 });
  });

  it('may expire in service', async () => {
    expect(await read(expired, expired.cert)).toMatchObject({ code: 0 });
  });

  it.each<[string, () => Pair | Promise<Pair>]>([
    ['tls.certificate cannot be read', () => ({ ...pair, cert: 'none' })],
    ['tls.key cannot be read', () => ({ ...pair, key: 'none\n' })],
    ['tls.key does not fit tls.certificate', () => ({ ...pair, key: expired.key })],
    ['tls.key is of a kind that Kafka cannot read', () => selfSigned('ed25519')],
    ['give one that is valid now', () => expired],
  ])('is refused with "%s"', async (sentence, given) => {
    const { code, output } = await read(await given(), pair.cert);
    expect(output).toContain(sentence);
    expect(code).toBe(1);
  });
});
