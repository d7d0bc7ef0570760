import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import { EmptyProject } from '../../test/package/empty-project';
import { FirstProject, succeeding } from '../../test/e2e/support/first-project';
import { nightCommands } from '../support/night-commands';

const CIDR = '172.26.80.0/22';
const installed = new EmptyProject([]);

/** Makes the few changes that the simulator needs in a program written by `init`. */
function simulated(program: string): string {
  return program
    // The computer that runs the test may itself be in that network.
    .replaceAll('10.0.0.0/16', CIDR)
    // RabbitMQ keeps as much disk space free as it has memory. A simulated disk has only 8 GiB.
    .replace('{ platform, version', '$&, memoryMiB: 1024');
}

beforeAll(() => installed.install('.'));

afterAll(() => {
  installed.remove();
});

// The first boot of the other products is tested in test/e2e/ecs.
describe('RabbitMQ in an empty folder, on machines without a registry', () => {
  const group = 'rabbitmq';
  const project = new FirstProject(installed, group);
  let services: string;
  let network: MachineNetwork;
  let cloud: MachineCloud;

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
    expect(await succeeding(project.cdktf('deploy', '--auto-approve'))).toContain('upload complete');
    expect(await succeeding(project.cdktf('diff'))).toContain('No changes.');
  });

  // docs/alicloud.md states these counts.
  it('takes few commands of Cloud Assistant', async () => {
    const { executions } = cloud.provider;
    const counts: Record<string, number> = { deploy: executions.length };
    for (const words of [['status'], ['restart', group]]) {
      const before = executions.length;
      await succeeding(project.brokers(...words));
      counts[words[0] ?? ''] = executions.length - before;
    }
    console.log(counts);
    expect(counts['status']).toBeLessThanOrEqual(25);
    expect(Math.max(...Object.values(counts))).toBeLessThanOrEqual(200);
  });

  nightCommands({
    project,
    group,
    tool: [group, ['rabbitmqctl', 'list_queues', 'name'], 'orders'],
    endpoint: /^172\.26\.8[0-3]\./,
    stop: (host) =>
      cloud.instances.machine(host).execOrThrow(`systemctl stop $(docker ps --format '{{.Names}}.service')`),
  });
});
