import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sourceOf } from '../../../lib/core/node/script';
import { run } from '../../../scripts/command';

/** The functions of a machine's first boot, without the steps that use them. */
const FUNCTIONS =
  sourceOf('host-bootstrap.sh')
    .match(/^\w+\(\) \{\n[^]*?^\}$/gm)
    ?.join('\n') ?? '';
const folder = mkdtempSync(join(tmpdir(), 'pull-image-'));
writeFileSync(join(folder, 'docker'), '#!/bin/sh\necho some words >&2\nexit 1\n', { mode: 0o755 });

afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** Counts the attempts to pull an image that is never available. */
async function pullsOf(image: string): Promise<number> {
  const script = `${FUNCTIONS}\nsleep() { :; }\nretry pull_image "$0"`;
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const { code, output } = await run('sh', ['-euc', script, image], { env });
  expect(code).toBe(1);
  return output.split('some words').length - 1;
}

describe('a machine whose pull fails', () => {
  it.each([
    [200, 3],
    [401, 3],
    [503, 8],
    [undefined, 8],
  ])('at a registry that answers with %s tries %i times', async (status, tries) => {
    const registry = createServer((_, answer) =>
      status === undefined ? answer.destroy() : answer.writeHead(status).end(),
    );
    await once(registry.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void registry.close());
    expect(await pullsOf(`127.0.0.1:${(registry.address() as AddressInfo).port}/team/app:1`)).toBe(tries);
  });

  it('tries 8 times for a name without a registry', async () => {
    expect(await pullsOf('app:1.0')).toBe(8);
  });
});
