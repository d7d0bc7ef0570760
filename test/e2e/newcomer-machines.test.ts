import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import { EmptyProject } from '../package/empty-project';
import { Login } from './contract/row';
import { ROWS } from './contract/rows';
import { FirstProject, succeeding, toolsOf } from './support/first-project';
import { Traffic } from './traffic/traffic';

const CIDR = '172.26.80.0/22';

const installed = new EmptyProject([]);

/** Changes the little that the simulator needs in a first program. */
function simulated(program: string): string {
  return (
    program
      // This machine may be in that network itself.
      .replaceAll('10.0.0.0/16', CIDR)
      // RabbitMQ keeps as much disk free as it sees memory. A simulated disk has 8 GiB.
      .replace('{ platform, version }', '{ platform, version, memoryMiB: 1024 }')
  );
}

beforeAll(() => installed.install('.'));

afterAll(() => {
  installed.remove();
});

describe.each(toolsOf(''))('%s in an empty folder, on machines without a registry', (group, tool, told) => {
  const project = new FirstProject(installed, group);
  const brokers = (...words: string[]): Promise<string> => succeeding(project.brokers(...words));
  const last = `${group}-3`;
  let services: string;
  let network: MachineNetwork;
  let cloud: MachineCloud;
  let login: Login;

  beforeAll(async () => {
    services = mkdtempSync(join(tmpdir(), 'services-'));
    network = await MachineNetwork.create('e2e-new-ecs', CIDR);
    cloud = await startMachineCloud(network, undefined, { servicesFolder: services });
    project.environment = cloud.environment;
  });

  afterAll(async () => {
    cloud.stop();
    await network.remove();
    rmSync(services, { recursive: true });
  });

  it('is deployed as init writes it, and has an empty second diff', async () => {
    await project.init(simulated, '--platform', 'alicloud');
    expect(await succeeding(project.cdktf('deploy', '--auto-approve'))).toContain('is uploaded');
    expect(await succeeding(project.cdktf('diff'))).toContain('No changes.');
  });

  it('tells a client all that it needs, and loses nothing in a switch-over and a restart', async () => {
    login = await project.login(group);
    const traffic = await Traffic.start((await ROWS[group]()).ROW.client(login));
    expect(await brokers('switch-over', group)).toContain('is now led by');
    expect(await brokers('restart', `${group}-2`)).toContain('is restarted, and serves');
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });

  it("runs the product's own tool", async () => {
    expect(await brokers('cli', group, '--', ...tool)).toContain(told);
  });

  it('loses nothing in a drill, and is as declared afterwards', async () => {
    expect(await brokers('drill', group, '--yes')).toMatch(/ [1-9]\d+ confirmed, 0 lost/);
    expect(await brokers('status')).toMatch(/3 of 3 serve\n.*memory \d+.*, disk \d+.*, may stop/);
  });

  it('refuses a drill while a host is down, and has its logs but no password for support', async () => {
    await cloud.instances.machine(last).must(`systemctl stop $(docker ps --format '{{.Names}}.service')`);
    expect(await project.brokers('drill', group, '--yes')).toMatchObject({
      code: 1,
      output: expect.stringContaining('no copy to spare') as string,
    });
    expect(await brokers('logs', last, '--since', '1h')).toMatch(/^\d{4}-.*Z /);
    const packed = await project.supportText();
    expect([packed.includes('@@secret'), packed.includes(login.password)]).toEqual([true, false]);
  });

  it('starts that host again with restart', async () => {
    expect(await brokers('restart', last)).toContain('is restarted, and serves');
  });
});
