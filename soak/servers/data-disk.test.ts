import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { Servers } from '../../simulator/lib';
import { ThreeServers } from '../../test/e2e/servers/three-servers';

const FOLDER = '/data/brokers/local';
const MOUNT = 'mkdir -p /disk /data && mount --bind /disk /data';
const FSTAB = "echo '/disk /data none bind 0 0' >>/etc/fstab && systemctl daemon-reload";
let servers: Servers;
let deployment: ThreeServers;

/** Resolves to the exit code of a command, and its output on one line. */
async function brokers(...words: readonly string[]): Promise<{ code: number; output: string }> {
  const { code, output } = await deployment.brokers(...words);
  return { code, output: output.replace(/\s+/g, ' ') };
}

const valkey = (host: string, ...words: readonly string[]): Promise<string> =>
  deployment.succeeds('cli', 'cache', '--host', host, '--', 'valkey-cli', ...words);

async function expectData(): Promise<void> {
  await eventually('all serve', 180, () => deployment.succeeds('status'));
  expect(await valkey('cache-3', 'get', 'order')).toContain('kept');
}

beforeAll(async () => {
  servers = await Servers.start('e2e-servers-data-disk', '172.25.11.0/24');
  deployment = new ThreeServers(servers, { caches: 3 });
  deployment.place({ dataDirectory: '/data/brokers' });
  await deployment.onEach(MOUNT);
});

afterAll(async () => {
  await deployment.remove();
  await servers.remove();
});

it('rejects a first deploy onto a mount that would not survive a reboot', async () => {
  expect(await deployment.errorOf({})).toContain(
    `all FAILED ${FOLDER} is on the mount /data, which will not come back after a boot -> add /data to /etc/fstab`,
  );
  await deployment.onEach(FSTAB);
  await deployment.mustApply();
  expect(await valkey('cache-1', 'set', 'order', 'kept')).toContain('OK');
  await expectData();
});

it('fails check and reboot once the line in /etc/fstab is gone', async () => {
  await deployment.onEach("sed -i '\\|^/disk |d' /etc/fstab && systemctl daemon-reload");
  const problem = expect.stringContaining('will not come back after a boot') as string;
  expect(await brokers('check')).toEqual({ code: 1, output: problem });
  expect(await brokers('reboot')).toEqual({ code: 1, output: problem });
});

it('starts nothing after a power cut without the disks, and goes on when they are mounted', async () => {
  await Promise.all(servers.machines.map((machine) => machine.powerOff()));
  await Promise.all(servers.machines.map((machine) => machine.boot().then(() => servers.waitFor(machine))));
  const reason = `the disk of ${FOLDER}/cache-1/sentinel/data is not mounted: mount it at /data`;
  await eventually('status says why', 120, async () => {
    expect(await brokers('status', '--verbose')).toEqual({
      code: 1,
      output: expect.stringContaining(reason) as string,
    });
    return true;
  });
  expect((await brokers('check')).output).toContain(`FAILED ${FOLDER} has no data for cache-1`);
  expect(await deployment.errorOf({})).toContain(reason);
  deployment.environment['BROKERS_START_EMPTY'] = 'cache@first';
  expect(await deployment.errorOf({})).toContain(
    'was not started empty, because cache-1, cache-2, cache-3 may',
  );
  delete deployment.environment['BROKERS_START_EMPTY'];
  expect(await deployment.onEach('ls /data; docker ps --quiet')).toEqual(['', '', '']);

  await deployment.onEach(`${MOUNT} && ${FSTAB}`);
  await expectData();
  await deployment.mustApply();
});

it('fills the new disk of one server from the others', async () => {
  const machine = deployment.machine(3);
  await machine.execOrThrow("systemctl stop 'local.*' && rm -rf /data/brokers");
  await machine.execOrThrow('systemctl --no-block start local.cache-3.server local.cache-3.sentinel');
  await eventually('status says why', 60, async () => {
    expect((await brokers('status', '--verbose')).output).toContain(
      `${FOLDER}/cache-3/server/data is missing`,
    );
    return true;
  });
  expect(await deployment.outputOf({})).toContain('cache-3, server: its data folder was missing');
  await expectData();
  expect(await machine.execOrThrow(`stat -c %a ${FOLDER}`)).toMatch(/^700/);
  expect((await deployment.plan()).output).toContain('No changes.');
});

it('rejects a deploy onto three new servers until an empty start is confirmed', async () => {
  await deployment.onEach(`systemctl disable --now /etc/systemd/system/local.* 2>/dev/null || systemctl stop 'local.*'
    rm -rf /etc/systemd/system/local.* /etc/brokers /opt/brokers /data/brokers && systemctl daemon-reload`);
  expect(await deployment.deploy()).toMatchObject({
    code: 1,
    output: expect.stringContaining('cache: all data of this cluster is gone') as string,
  });
  expect(await deployment.onEach('docker ps --quiet')).toEqual(['', '', '']);
  expect((await deployment.brokers('status')).code).toBe(1);
  deployment.environment['BROKERS_START_EMPTY'] = 'cache@second';
  await deployment.mustApply();
  expect(await valkey('cache-1', 'dbsize')).toMatch(/^0$/m);
});

it('reboots no server for systemUpdates while the mount of one would not come back', async () => {
  delete deployment.environment['BROKERS_START_EMPTY'];
  await deployment.mustApply();
  await deployment.machine(3).execOrThrow("sed -i '\\|^/disk |d' /etc/fstab && systemctl daemon-reload");
  deployment.place({ systemUpdates: '2026-12' });
  const rejection = await deployment.errorOf({});
  expect(rejection).toContain(`was not rebooted: ${FOLDER} is on the mount /data, which will not come back`);
  expect(rejection).not.toContain('downloading updates');
});
