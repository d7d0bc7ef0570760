import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeScript } from '../../lib/core/node/script';
import { must, run } from '../../scripts/command';

/** Runs `ssh-docker find` on a system whose dnf lists `packages`, which are its lines by name. */
async function found(packages: Readonly<Record<string, string>>): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'docker-packages-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  for (const program of ['awk', 'cat', 'chmod', 'grep', 'mktemp', 'rm'])
    symlinkSync((await must('sh', '-c', `command -v ${program}`)).trim(), join(folder, program));
  for (const [name, lines] of Object.entries(packages))
    writeFileSync(join(folder, `${name}.list`), `Available Packages\n${lines}\n`);
  writeFileSync(join(folder, 'dnf'), '#!/bin/sh\ncat "${0%/*}/$4.list"\n', { mode: 0o755 });
  const args = ['-c', nodeScript('ssh-docker').text, 'ssh-docker', 'find'];
  const { code, stdout, output } = await run('/bin/sh', args, { env: { PATH: folder } });
  expect(code, output).toBe(0);
  return stdout;
}

describe('the engines that dnf offers', () => {
  it('are none on Rocky Linux', async () => {
    expect(await found({})).toBe('');
  });

  it('have their versions and clients, also where a line wraps', async () => {
    const listed = await found({
      'docker-engine': 'docker-engine.x86_64\n        2:18.09.0-341.oe2203sp4   update',
      'moby-engine': 'moby-engine.aarch64  25.0.3-21.oe2403  everything',
      'moby-client': 'moby-client.aarch64  25.0.3-21.oe2403  everything',
    });
    expect(listed).toBe('25.0.3-21.oe2403 moby-engine moby-client\n2:18.09.0-341.oe2203sp4 docker-engine\n');
  });
});
