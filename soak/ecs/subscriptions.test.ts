// Runs `replace` on real machines that are subscriptions. `alicloud-subscriptions` tests its order and errors.
import { once } from 'node:events';
import { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { engineImages } from '../../scripts/engine-images';
import { ROOT } from '../../scripts/load';
import {
  MachineCloud,
  MachineNetwork,
  parsePolicies,
  Registry,
  startMachineCloud,
} from '../../simulator/lib';
import type { RoutineSettings } from '../../test/e2e/apps/routine';
import { startBackend } from '../../test/e2e/pipelines/backend';
import { Deployment } from '../../test/e2e/support/deployment';
import { ProductMachines } from '../../test/e2e/support/product-machines';
import { ask } from '../../test/e2e/valkey/replication';

const COMMAND = join(ROOT, 'dist/lib/command/main.js');
const INSTANCE = 'alicloud_instance';
const ON_SYSTEM_DISK = '/etc/left-by-hand';
const ON_DATA_DISK = '/var/lib/brokers/data/left-by-hand';

function listIds({ provider }: MachineCloud): readonly string[] {
  return [INSTANCE, 'alicloud_ecs_disk'].flatMap((type) => provider.resources(type).map(({ id }) => id));
}

function listFiles({ instances }: MachineCloud, name: string): Promise<string> {
  return instances.machine(name).execOrThrow(`ls ${ON_SYSTEM_DISK} ${ON_DATA_DISK} 2>/dev/null || true`);
}

describe('shared machines that were converted in the console', () => {
  const subnet = '172.25.168.0/22';
  let backend: ReturnType<typeof startBackend>;
  let network: MachineNetwork;
  let cloud: MachineCloud;
  let project: Deployment<RoutineSettings>;

  beforeAll(async () => {
    backend = startBackend();
    await once(backend, 'listening');
    const state = `http://127.0.0.1:${(backend.address() as AddressInfo).port}/state`;
    network = await MachineNetwork.create('e2e-subscriptions', subnet);
    cloud = await startMachineCloud(network);
    const { valkey } = engineImages();
    const registry = await Registry.start(network, { address: '172.25.171.5', images: [valkey] });
    const image = registry.nameOf(valkey);
    project = new Deployment(
      { prefix: 'e2e-sub', subnet, backend: state, registry: registry.endpoint, image },
      'routine',
    );
    project.environment = { ...cloud.environment, HOME: project.directory };
    cloud.provider.faults.add({
      kind: 'policy',
      statements: parsePolicies(await project.succeeds('policy')),
    });
    await project.mustApply();
    for (const { id } of cloud.provider.resources(INSTANCE))
      cloud.provider.change(INSTANCE, id, { instance_charge_type: 'PrePaid', deletion_protection: false });
    await project.mustApply();
  });

  afterAll(async () => {
    cloud.stop();
    backend.close();
    await Promise.all([network.remove(), project.remove()]);
  });

  it('get a new system disk, and keep their data', async () => {
    const ids = listIds(cloud);
    const [password = ''] =
      /[0-9a-f]{64}/.exec(await project.succeeds('connect', 'cache', '--user', 'app')) ?? [];
    const logins = ['shared-1', 'shared-2', 'shared-3'].map((name) => ({
      host: cloud.instances.machine(name).address,
      port: 6379,
      username: 'app',
      password,
    }));
    await Promise.any(logins.map((login) => ask(login, 'SET', 'kept', 'yes')));
    await cloud.instances.machine('shared-2').execOrThrow(`touch ${ON_SYSTEM_DISK} ${ON_DATA_DISK}`);
    expect(await project.succeeds('replace', 'cache-2', '--yes')).toMatch(
      /stopping its hosts[^]*shared-2: has a new system disk, and is healthy/,
    );
    expect(await listFiles(cloud, 'shared-2')).toBe(ON_DATA_DISK);
    expect(await Promise.all(logins.map((login) => ask(login, 'GET', 'kept')))).toEqual(Array(3).fill('yes'));
    expect(listIds(cloud)).toEqual(ids);
    expect((await project.plan()).output).toContain('No changes.');
  });
});

describe('dedicated machines that were bought as subscriptions', () => {
  const host = 'prod-valkey-2';
  let machines: ProductMachines;

  const succeed = async (script: string): Promise<string> => {
    const { code, output } = await machines.environments.type(script);
    expect(code, output).toBe(0);
    return output;
  };

  beforeAll(async () => {
    machines = await ProductMachines.start({
      product: 'valkey',
      frontEnd: 'none',
      cidr: '172.25.172.0/22',
      registryAddress: '172.25.175.5',
      settings: { billing: { method: 'subscription', months: 12 }, deletionProtection: false },
    });
    const statements = parsePolicies((await machines.environments.policy('prod')).stdout);
    machines.cloud.provider.faults.add({ kind: 'policy', statements });
    await succeed('npx cdktf deploy prod');
  });

  afterAll(() => machines.remove());

  it('finish the new system disk when the command is cancelled, and are healthy after a deploy', async () => {
    const { cloud, environments } = machines;
    const ids = listIds(cloud);
    await cloud.instances.machine(host).execOrThrow(`touch ${ON_SYSTEM_DISK} ${ON_DATA_DISK}`);
    const { output } = await environments.type(`
      node ${COMMAND} replace ${host} --yes >replace.log 2>&1 & pid=$!
      while kill -0 $pid && ! grep -q 'replacing its system disk' replace.log; do sleep 0.2; done
      kill -TERM $pid; wait $pid || cat replace.log`);
    expect(output).toContain('Terraform has failed');
    await succeed('npx cdktf deploy prod');
    expect(await listFiles(cloud, host)).toBe(ON_DATA_DISK);
    expect(listIds(cloud)).toEqual(ids);
    expect((await environments.plan('prod')).output).toContain('No changes.');
  });

  it('get two new disks while they hang', async () => {
    const { cloud, environments } = machines;
    const instance = cloud.provider
      .resources(INSTANCE)
      .find(({ values }) => values['instance_name'] === host);
    await cloud.instances.stop(instance?.id ?? '');
    await machines.leader('server');
    expect(await succeed(`npx cdktf-brokers replace ${host} --delete-data --yes`)).toContain(
      'is not drained',
    );
    expect(await listFiles(cloud, host)).toBe('');
    expect(await machines.whole()).toContain('3 of 3 healthy');
    expect((await environments.plan('prod')).output).toContain('No changes.');
  });
});
