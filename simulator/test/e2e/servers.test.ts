import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { eventually, must } from '../../../scripts/command';
import { Servers } from '../../lib';

const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';

describe('simulated servers', () => {
  let servers: Servers;
  const ssh = (index: number, command: string): Promise<string> =>
    must('ssh', '-F', servers.sshConfig, '-o', 'ConnectTimeout=3', servers.logins[index] ?? '', command);

  beforeAll(async () => {
    servers = await Servers.start('e2e-servers', '172.25.20.0/24', { count: 1 });
  });
  afterAll(() => servers.remove());

  it('let ops become root, also on a machine that is added', async () => {
    await servers.add('current-docker');
    expect(servers.logins).toEqual(['ops@172.25.20.11', 'ops@172.25.20.12']);
    for (const index of [0, 1]) expect(await ssh(index, 'sudo -n id -u 2>&1')).toBe('0');
  });

  it.each([0, 1])('come back from a reboot with another boot id: machine %i', async (index) => {
    const before = await ssh(index, BOOT_ID);
    await ssh(index, 'sudo systemd-run --on-active=1 --timer-property=AccuracySec=10ms systemctl reboot');
    await eventually('another boot', 60, async () => (await ssh(index, BOOT_ID)) !== before || undefined);
    expect(await ssh(index, 'sudo journalctl --boot=-1')).toContain('Stopped docker.service');
  });

  it('stay off after a power cut, until they are resumed', async () => {
    await servers.machines[0]?.powerOff();
    await setTimeout(2000);
    expect((await servers.machines[0]?.exec('true'))?.output).toContain('is not running');
    expect((await Servers.resume(servers.folder))?.logins).toEqual(servers.logins);
    expect(await ssh(0, 'hostname')).toBe('server-1');
  });

  it('leave nothing behind', async () => {
    await servers.remove();
    expect(await servers.network.leftovers()).toEqual([]);
    expect(existsSync(servers.folder)).toBe(false);
    expect(await Servers.resume(servers.folder)).toBeUndefined();
  });
});
