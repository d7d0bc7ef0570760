import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { nodeScript } from '../../lib/core/node/script';
import { eventually, must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { startsDuring } from '../../test/e2e/support/containers';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { ask, Replication } from '../../test/e2e/valkey/replication';

/** The last release without limits of client buffers. */
const COMMIT = '6828eb98';
const HOSTS = [1, 2, 3];
const KEYS = 32;
// Half of the 64 MiB of maxmemory is used.
const valkey = new Replication({
  prefix: 'e2e-vk-buffers',
  subnet: '172.31.182.0/24',
  downAfterMilliseconds: 10_000,
  settings: { 'maxmemory-policy': 'allkeys-lru' },
});
const askHost = async (host: number, ...command: string[]): Promise<string> =>
  String(await ask(await valkey.login('administrator', host), ...command));
const askAll = (...command: string[]) => Promise.all(HOSTS.map((host) => askHost(host, ...command)));
const readCounter = async (name: string): Promise<number> =>
  Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(await askHost(1, 'INFO'))?.[1]);

/** Connects a client through the pair that asks for `mib` MiB, and reads nothing until the test ends. */
async function stall(mib: number): Promise<void> {
  const { host, port, password = '' } = await valkey.login('administrator');
  const socket = connect(port, host).pause();
  socket.on('error', () => undefined);
  socket.write(`AUTH administrator ${password}\n${'GET key:0\n'.repeat(mib)}`);
  onTestFinished(() => void socket.destroy());
}

async function expectLiveChange(
  settings: Parameters<Replication['deployed']>[0],
  total: string,
  each: string,
): Promise<void> {
  valkey.change({ ...settings });
  expect(await startsDuring(valkey.containers(HOSTS), () => valkey.mustApply())).toEqual([]);
  await expectLimits(total, each);
}

async function expectLimits(total: string, each: string): Promise<void> {
  for (const answer of await askAll('CONFIG', 'GET', 'maxmemory-clients', 'client-output-buffer-limit')) {
    expect(answer).toContain(`maxmemory-clients,${total}`);
    expect(answer).toContain(`normal ${each} slave 268435456`);
  }
}

beforeAll(async () => {
  const earlier = await EarlierVersion.at(COMMIT, { apps: ['valkey-day-two'] });
  valkey.use(earlier.app, 'valkey-day-two');
  await valkey.deployed();
  valkey.use(`${ROOT}/dist/test/e2e/app.js`, 'valkey-day-two');
  for (let key = 0; key < KEYS; key++) await askHost(1, 'SETRANGE', `key:${key}`, '1040000', 'x');
  return () => {
    earlier.remove();
  };
});

afterAll(() => valkey.remove());

describe('the limits of client buffers', () => {
  it(`reach a deployment of ${COMMIT} with its one restart for no-new-privileges, and no user changes`, async () => {
    const users = await askAll('ACL', 'LIST');
    const containers = valkey.containers(HOSTS).sort();
    expect(await startsDuring(containers, () => valkey.mustApply())).toEqual(containers);
    await expectLimits('20%', '13421772 1048576 60');
    expect(await askAll('ACL', 'LIST')).toEqual(users);
  });

  it('disconnect stalled clients, but no replica or sentinel, and keep all keys', async () => {
    const listInnerClients = async () =>
      (await askHost(1, 'CLIENT', 'LIST')).match(/^id=\d+(?=.*(?:name=sentinel-|flags=S))/gm)?.sort();
    const before = await listInnerClients();
    expect(before).toHaveLength(8);
    for (const mib of [300, 550, ...Array<number>(10).fill(11)]) await stall(mib);
    await eventually('evicted clients', 30, async () => {
      expect(await readCounter('evicted_clients')).toBeGreaterThan(2);
      return true;
    });
    expect(await askHost(1, 'SETRANGE', 'key:0', '0', 'y')).toBe('1040001');
    expect(await valkey.succeeds('status')).not.toContain('differs');
    expect(await askAll('DBSIZE')).toEqual(HOSTS.map(() => String(KEYS)));
    expect(await listInnerClients()).toEqual(before);
  });

  it('do not apply to a backup that is larger than them, and is read late', async () => {
    await askHost(2, 'CONFIG', 'SET', 'rdbcompression', 'no');
    const script = 'set -o pipefail; bash -c "$0" backup take | (sleep 3; wc -c)';
    const command = ['bash', '-c', script, nodeScript('valkey-backup').text];
    const bytes = await must('docker', 'exec', ...valkey.containers([2], ['server']), ...command);
    expect(Number(bytes)).toBeGreaterThan(KEYS * 1e6);
  });

  it('follow memoryMiB without a restart', async () => {
    await expectLiveChange({ memoryMiB: 160 }, '20%', '16777216 1310720 60');
  });

  it("yield to the user's setting, and status then names the buffers", async () => {
    await expectLiveChange({ settings: { 'maxmemory-clients': 0 } }, '0', '0 0 0');
    await stall(80);
    const status = (await valkey.fails('status')).replace(/\s+/g, ' ');
    expect(status).toMatch(/rejects writes while client buffers take \d+ MiB/);
    expect(status).not.toContain('delete keys');
    expect(await valkey.succeeds('cli', valkey.name, '--', 'valkey-cli', 'client', 'list')).toMatch(
      /tot-mem=\d{8}/,
    );
  });
});
