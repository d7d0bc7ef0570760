import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { PLAN_CHECKS_HOSTS } from '../../lib/core/model/feature-flags';
import { MachineCloud, MachineNetwork, Registry, startMachineCloud } from '../../simulator/lib';
import { engineImages } from '../../scripts/engine-images';
import type { SharedMachinesOutputs, SharedMachinesSettings } from '../../test/e2e/apps/shared-machines';
import { describePlans, HOST_WARNING } from '../../test/e2e/ecs/plans';
import { Deployment } from '../../test/e2e/support/deployment';
import { frugalImages } from '../../test/e2e/support/test-images';
import { rabbitMqClient } from '../../test/e2e/traffic/rabbitmq';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { valkeyClient } from '../../test/e2e/traffic/valkey';
import { zooKeeperClient } from '../../test/e2e/traffic/zookeeper';

const SUBNET = '172.25.40.0/22';
const MACHINES = ['shared-1', 'shared-2', 'shared-3'];
const BOOT = 'systemctl show docker --property=InvocationID';

let network: MachineNetwork;
let cloud: MachineCloud;
let deployment: Deployment<SharedMachinesSettings>;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-shared-machines', SUBNET);
  cloud = await startMachineCloud(network);
  const [{ rabbitmq, proxy }, { valkey, zookeeper }] = [frugalImages(), engineImages()];
  const own = { rabbitmq, proxy, valkey, zookeeper };
  const registry = await Registry.start(network, { address: '172.25.43.5', images: Object.values(own) });
  const images = Object.fromEntries(Object.entries(own).map(([kind, name]) => [kind, registry.nameOf(name)]));
  deployment = new Deployment(
    { prefix: 'e2e-shm', subnet: SUBNET, registry: registry.endpoint, images },
    'shared-machines',
  );
  deployment.environment = { ...cloud.environment, HOME: deployment.directory };
  deployment.setContext({ [PLAN_CHECKS_HOSTS]: true });
});

afterAll(async () => {
  cloud.stop();
  await Promise.all([network.remove(), deployment.remove()]);
});

function onEach(script: string): Promise<string[]> {
  return Promise.all(MACHINES.map((name) => cloud.instances.machine(name).must(script)));
}

function valuesOf(type: string, attribute: string): readonly unknown[] {
  return cloud.provider.resources(`alicloud_${type}`).map(({ values }) => values[attribute]);
}

async function type(...words: readonly string[]): Promise<string> {
  const { code, output } = await deployment.brokers(...words);
  expect(code, output).toBe(0);
  return output;
}

/** Runs `change` while clients write to all three products, and expects that no confirmed write is lost. */
async function underTraffic(change: () => Promise<string>): Promise<string> {
  const { address, password, servers } = await deployment.outputs<SharedMachinesOutputs>();
  const access = {
    amqp_endpoint: `${address}:5672`,
    administrator_name: 'app',
    administrator_password: password,
  };
  const clients = [
    rabbitMqClient(access, 'orders'),
    valkeyClient({ host: address, port: 6379, username: 'app', password }, 'replica'),
    zooKeeperClient({ servers, user: 'app', password }),
  ];
  try {
    const flows = await Promise.all(clients.map((client) => Traffic.start(client)));
    const told = await change();
    const reports = await Promise.all(flows.map((flow) => flow.stop()));
    console.log(`${told}\n${JSON.stringify(reports)}`);
    expect(reports.map(({ lost }) => lost)).toEqual([[], [], []]);
    return told;
  } catch (error) {
    await Promise.allSettled(clients.map((client) => client.close()));
    throw error;
  }
}

describe('three products on three shared machines', () => {
  it('are healthy after a deploy, keep their data on the data disks, and have no changes', async () => {
    await deployment.mustApply();
    expect(deployment.transcript).not.toMatch(HOST_WARNING);
    expect(new Set(valuesOf('instance', 'availability_zone')).size).toBe(3);
    expect([...valuesOf('instance', 'host_name')].sort()).toEqual(MACHINES);
    const [first] = await onEach('cd /var/lib/brokers/data && mountpoint -q . && ls shared');
    expect(first).toMatch(/cache-1\s+locks-1\s+orders-1/);
    expect((await deployment.plan()).output).toContain('No changes.');
    expect(await type('status')).toContain('locks-3');
    expect(await type('check')).toMatch(/shared-3: reachable at .*, for orders-3, locks-3, cache-3/);
    expect(deployment.transcript).not.toContain((await deployment.outputs<SharedMachinesOutputs>()).password);
  });

  it('reject another name in the plan', async () => {
    expect(await deployment.errorOf({ name: 'other' })).toContain('set name to shared again');
    deployment.change({ name: 'shared' });
  });

  it("reject an instance type that would raise RabbitMQ's disk alarm", async () => {
    const before = await onEach(BOOT);
    expect(await deployment.errorOf({ instanceType: 'ecs.g8i.8xlarge' })).toContain(
      'diskFreeLimit would rise to 13107 MiB',
    );
    await deployment.outputOf({ instanceType: 'ecs.g8i.large' });
    expect(await onEach(BOOT)).toEqual(before);
  });

  it('lose nothing when all machines reboot', async () => {
    const before = await onEach(BOOT);
    await underTraffic(() => type('reboot'));
    expect((await onEach(BOOT)).map((boot) => before.includes(boot))).toEqual([false, false, false]);
  });

  it('grow and shrink, and keep the disks of the previous machines', async () => {
    const before = deployment.transcript.length;
    const told = await underTraffic(async () => {
      await deployment.outputOf({ count: 5 });
      expect(await type('status')).toContain('orders-4');
      return deployment.outputOf({ count: 3 });
    });
    expect(told.match(/\S+ leaves$/gm)).toEqual(['orders-5 leaves', 'orders-4 leaves']);
    expect(deployment.transcript.slice(before)).not.toMatch(HOST_WARNING);
    const [beforeDestroy] = deployment.transcript.split(/^alicloud_\S+-[45]\S+: Destroying/m);
    expect(beforeDestroy).toContain('orders-4 leaves');
    expect([valuesOf('instance', 'id').length, valuesOf('ecs_disk', 'id').length]).toEqual([3, 5]);
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  describePlans(() => ({
    cloud,
    project: deployment,
    stateFile: deployment.stateFile,
    cluster: 'orders',
    hostCount: 11,
    locate: (number) => ({ machine: `shared-${number}`, container: `shared.orders-${number}.rabbitmq` }),
    change: ({ queues, hosts }) => {
      deployment.change({ queues, count: hosts });
    },
    diff: () => deployment.diff(),
    plan: () => deployment.plan(),
    apply: () => deployment.apply(),
    startEmpty: () => {
      const { environment } = deployment;
      deployment.environment = { ...environment, BROKERS_START_EMPTY: 'orders' };
      return deployment.apply().finally(() => (deployment.environment = environment));
    },
  }));

  it('are destroyed, even if Cloud Assistant is offline', async () => {
    const keptDisks = valuesOf('ecs_disk', 'id').length - MACHINES.length;
    vi.spyOn(cloud.instances, 'isOnline').mockReturnValue(false);
    const { code, output } = await deployment.applyDestroy();
    expect(code, output).toBe(0);
    expect([valuesOf('instance', 'id').length, valuesOf('ecs_disk', 'id').length]).toEqual([0, keptDisks]);
  });
});
