import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packScripts } from '../../../lib/core/node/archive';
import { deliver } from '../../../lib/machine/agent/commands';
import { IMachine } from '../../../lib/machine/agent/machine';

it('sends an archive to a machine with a quota only if none of its services has it', async () => {
  const root = mkdtempSync(join(tmpdir(), 'deliver-'));
  onTestFinished(() => {
    rmSync(root, { recursive: true });
  });
  let hasSentScripts = false;
  const exec: IMachine['exec'] = (command, { input } = {}) => {
    const local = command
      .replaceAll('/opt/brokers', `${root}$&`)
      .replace('--directory=/', `--directory=${root}`);
    hasSentScripts = input?.includes('#!/bin/sh') === true;
    const { status, stdout, stderr } = spawnSync('sh', ['-c', local], { encoding: 'utf8', input });
    return Promise.resolve({ code: status ?? 1, stdout, stderr });
  };
  const machine = { hasCommandQuota: true, exec } as IMachine;
  const pathOf = (service: string, name: string): string => `/opt/brokers/services/${service}/${name}`;
  const sends = async (service: string, text: string): Promise<boolean> => {
    const scripts = packScripts([{ name: 'app', text }]);
    await deliver(machine, [
      ...scripts.map((script) => ({
        to: pathOf(service, `bin/${script.name}`),
        text: script.text,
        mode: 0o755,
      })),
      { to: pathOf(service, 'file'), text: service, mode: 0o644 },
    ]);
    const read = (name: string): string => readFileSync(root + pathOf(service, name), 'utf8');
    expect([read('bin/app'), read('bin/contents'), read('file')]).toEqual([
      text,
      scripts.at(-1)?.text,
      service,
    ]);
    expect(statSync(root + pathOf(service, 'bin/app')).mode & 0o777).toBe(0o755);
    return hasSentScripts;
  };

  expect([await sends('a', 'one\n'), await sends('a', 'one\n'), await sends('b', 'one\n')]).toEqual([
    true,
    false,
    false,
  ]);
  expect(await sends('b', 'two\n')).toBe(true);
  writeFileSync(root + pathOf('b', 'bin/app'), 'edited\n');
  expect(await sends('b', 'two\n')).toBe(true);
});
