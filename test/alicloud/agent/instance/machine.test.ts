import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { MAX_CONTENT } from '../../../../lib/alicloud/agent/api/cloud-assistant';
import { Machine } from '../../../../lib/alicloud/agent/instance/machine';
import { shellQuote } from '../../../../lib/core/node/container-options';
import { commandLine } from '../../../../lib/machine/agent/commands';
import { withOwnScripts } from '../../../../lib/rollout/agent/service/own-scripts';
import { LocalContainer } from '../../../rollout/agent/local-container';
import { LocalAssistant } from '../local-assistant';

const SECRET = 'a password that nobody may read';

describe('a command on a machine', () => {
  let assistant: LocalAssistant;
  let machine: Machine;
  beforeEach(() => {
    assistant = new LocalAssistant();
    machine = new Machine(assistant, 'app-1', 'i-1');
  });
  afterEach(() => {
    assistant.reboot();
  });

  it('returns its exit code, standard output and standard error separately', async () => {
    expect(await machine.exec("echo out; echo 'err or' >&2; exit 7")).toEqual({
      code: 7,
      stdout: 'out\n',
      stderr: 'err or\n',
    });
  });

  it.each([0, 12_000, 50_000])(
    'gives all of %d characters on request, and leaves no file',
    async (length) => {
      const input = randomBytes(length).toString('base64').slice(0, length);
      expect(await machine.exec('cat; exit 3', { input, isWhole: true })).toEqual({
        code: 3,
        stdout: input,
        stderr: '',
      });
      expect(readdirSync(assistant.box)).toEqual(['key']);
    },
  );

  it('returns the end of output that the cloud would truncate, and still its exit code', async () => {
    const noise = 'head -c 150000 /dev/urandom | base64';
    const { code, stdout, stderr } = await machine.exec(
      `${noise}; echo the end; ${noise} >&2; echo why >&2; exit 3`,
    );
    expect(code).toBe(3);
    expect(stdout).toMatch(/^[^]{5000,}\nthe end\n$/);
    expect(stderr).toMatch(/^[^]{2500,}\nwhy\n$/);
  });

  it('is killed after its timeout, and reports that', async () => {
    const late = await machine.exec('sleep 30', { limitSeconds: 1 });
    expect(late.code).toBe(124);
    expect(late.stderr).toContain('"sleep 30" timed out after 1 s');
  });

  it('is listed in the cloud under its action', async () => {
    const service = new LocalContainer().declare({ 'app-node': '#!/bin/sh' });
    await withOwnScripts(service, ['/opt/brokers/bin/app-node', 'drain'], (words) =>
      machine.exec(commandLine('true', 'app', ...words)),
    );
    expect(assistant.commands.map(({ name }) => name)).toEqual([
      'cdktf-brokers: true app /opt/brokers/bin/app-node drain',
    ]);
  });

  it('keeps the exit code 125 of a command that ends in time', async () => {
    expect(await machine.exec('exit 125')).toMatchObject({ code: 125 });
  });

  it('reads its input, which is in no command that the cloud keeps, and on no disk afterwards', async () => {
    expect((await machine.exec('cat', { input: SECRET })).stdout).toBe(SECRET);
    const kept = JSON.stringify(assistant.commands);
    expect(kept).toContain('openssl');
    for (const form of [SECRET, Buffer.from(SECRET).toString('base64')]) expect(kept).not.toContain(form);
    expect(readdirSync(assistant.box)).toEqual(['key']);
  });

  it('encrypts its output, so that the cloud stores no password that it prints', async () => {
    const kept = vi.spyOn(assistant, 'run');
    const input = `echo '${SECRET}'; echo why >&2; exit 4`;
    expect(await machine.exec('sh', { input, isConfidential: true })).toEqual({
      code: 4,
      stdout: `${SECRET}\n`,
      stderr: 'why\n',
    });
    const { output } = (await kept.mock.results.at(-1)?.value) as { output: string };
    const packed = output.trim().split('\n').slice(1);
    expect(packed.map((line) => Buffer.from(line, 'base64').toString('latin1', 0, 8))).toEqual([
      'Salted__',
      'Salted__',
    ]);
  });

  it('receives a large input in parts', async () => {
    const input = randomBytes(40_000);
    const { stdout } = await machine.exec('sha256sum; ls "$(dirname "$(dirname "$PWD")")" >/dev/null', {
      input,
    });
    const { createHash } = await import('node:crypto');
    expect(stdout).toBe(`${createHash('sha256').update(input).digest('hex')}  -\n`);
    const sizes = assistant.commands.map(({ script }) => Buffer.from(script).toString('base64').length);
    expect(sizes.length).toBeGreaterThan(5);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(MAX_CONTENT);
    expect(readdirSync(assistant.box)).toEqual(['key']);
  });

  it('continues with a new key after a reboot', async () => {
    await machine.exec('cat', { input: 'before' });
    assistant.reboot();
    expect((await machine.exec('cat', { input: 'after' })).stdout).toBe('after');
  });

  it('fails with the error of the machine if that cannot run it', async () => {
    assistant.run = () => Promise.resolve({ status: 'Failed', output: 'no space left\n', problem: '' });
    await expect(machine.exec('true')).rejects.toThrow(
      'Cloud Assistant could not run a command: Failed: no space left',
    );
  });
});

it.each(['', "it's", 'a b', '$HOME `x` "y"', 'a/b:c=1', '*'])(
  'quotes the word %s for a shell',
  async (word) => {
    const machine = new Machine(new LocalAssistant(), 'app-1', 'i-1');
    expect((await machine.exec(`printf %s ${shellQuote(word)}`)).stdout).toBe(word);
  },
);
