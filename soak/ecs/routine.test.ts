import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Server } from 'node:http';
import { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFailed } from 'vitest';
import { eventually } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import {
  MachineCloud,
  MachineNetwork,
  parsePolicies,
  Registry,
  startMachineCloud,
} from '../../simulator/lib';
import type { RoutineSettings } from '../../test/e2e/apps/routine';
import { accessOf } from '../../test/e2e/contract/rabbitmq';
import { startBackend } from '../../test/e2e/pipelines/backend';
import { Deployment } from '../../test/e2e/support/deployment';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { frugalImages } from '../../test/e2e/support/test-images';
import { rabbitMqClient } from '../../test/e2e/traffic/rabbitmq';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { ask, Login } from '../../test/e2e/valkey/replication';

const SUBNET = '172.25.160.0/22';
const INSTANCE = 'alicloud_instance';
const HOURS = { start_time: '02:00:00', end_time: '04:00:00' };
const WINDOW = { maintenance_notify: true, maintenance_time: [HOURS] };

// `soak/timed/operations` and `alicloud-replace` run these commands on dedicated machines.
describe('routine work on shared machines, with the printed policy', () => {
  const [machine, other, event] = ['shared-2', 'shared-3', 'SystemMaintenance.Redeploy'];
  let network: MachineNetwork;
  let cloud: MachineCloud;
  let backend: Server;
  let project: Deployment<RoutineSettings>;
  let statements: ReturnType<typeof parsePolicies>;

  const instances = () => cloud.provider.resources(INSTANCE);
  const instance = (name: string) => instances().find(({ values }) => values['instance_name'] === name);
  const idOf = (name: string): string => instance(name)?.id ?? '';
  const protections = (): unknown[] => instances().map(({ values }) => values['deletion_protection']);
  const disks = (): string[] => cloud.provider.resources('alicloud_ecs_disk').map(({ id }) => id);
  const expectNoChanges = async (): Promise<void> => {
    expect((await project.plan()).output).toContain('No changes.');
  };
  const logIn = async (name: string): Promise<Login & { readonly password: string }> => ({
    host: instance(name)?.values['private_ip'] as string,
    port: 6379,
    username: 'app',
    password: /[0-9a-f]{64}/.exec(await project.succeeds('connect', 'cache', '--user', 'app'))?.[0] ?? '',
  });

  const addRabbitMq = async (): Promise<void> => {
    if (project.settings.brokers === undefined)
      await project.outputOf({ brokers: 3, deletionProtection: false });
  };
  /** Publishes to RabbitMQ on the first machine. */
  const startTraffic = async (): Promise<Traffic> => {
    const [password = ''] =
      /[0-9a-f]{64}/.exec(await project.succeeds('connect', 'orders', '--user', 'app')) ?? [];
    const endpoint = `${instance('shared-1')?.values['private_ip'] as string}:5672`;
    const client = rabbitMqClient(accessOf({ endpoint, user: 'app', password }), 'orders');
    onTestFailed(() => client.close());
    return Traffic.start(client);
  };

  beforeAll(async () => {
    backend = startBackend();
    await once(backend, 'listening');
    network = await MachineNetwork.create('e2e-routine', SUBNET);
    cloud = await startMachineCloud(network);
    const [{ valkey }, { rabbitmq }] = [engineImages(), frugalImages()];
    const registry = await Registry.start(network, { address: '172.25.163.5', images: [valkey, rabbitmq] });
    project = new Deployment(
      {
        prefix: 'e2e-rtn',
        subnet: SUBNET,
        backend: `http://127.0.0.1:${(backend.address() as AddressInfo).port}/state`,
        registry: registry.endpoint,
        image: registry.nameOf(valkey),
        rabbitmqImage: registry.nameOf(rabbitmq),
      },
      'routine',
    );
    project.environment = { ...cloud.environment, HOME: project.directory };
    statements = parsePolicies(await project.succeeds('policy'));
    await project.mustApply();
    const login = await logIn(machine);
    await Promise.any(
      instances().map(({ values }) =>
        ask({ ...login, host: values['private_ip'] as string }, 'SET', 'kept', 'yes'),
      ),
    );
  });

  beforeEach(() => {
    cloud.provider.faults.clear();
    cloud.provider.faults.add({ kind: 'policy', statements });
  });

  afterAll(async () => {
    cloud.stop();
    backend.close();
    await Promise.all([network.remove(), project.remove()]);
  });

  it('shows an event, and settles it with the printed command', async () => {
    cloud.provider.faults.add({ kind: 'maintenance', item: machine, type: event });
    const { code, stdout, output } = await project.brokers('status', '--json');
    expect(code, output).toBe(3);
    const { maintenance, advice } = JSON.parse(stdout) as { maintenance: unknown; advice: string[] };
    expect(maintenance).toMatchObject([{ machine, type: event }]);
    const args = advice.join().split('npx cdktf-brokers ')[1]?.split(' ') ?? [];
    expect(await project.succeeds(...args)).toContain(`settles ${event}`);
    expect(await project.succeeds('status')).not.toMatch(/scheduled|Warning/);
  });

  it('stays healthy with a policy that allows neither events nor reboots', async () => {
    for (const action of ['ecs:DescribeInstanceHistoryEvents', 'ecs:RebootInstance'])
      cloud.provider.faults.add({ kind: 'denied', action });
    expect(await project.fails('reboot', 'cache-2')).toContain('RebootInstance: Forbidden.RAM');
    expect(await eventually('healthy', 60, () => project.succeeds('status'))).toContain(
      'ecs:DescribeInstanceHistoryEvents is denied',
    );
  });

  it('leaves a maintenance window from the console alone', async () => {
    cloud.provider.change(INSTANCE, idOf(machine), WINDOW);
    await expectNoChanges();
  });

  it('replaces nothing with pending changes, without stock, or without a confirmation', async () => {
    cloud.provider.journal.length = 0;
    project.change({ deletionProtection: false });
    const pending = await project.fails('replace', 'cache-2', '--yes');
    project.change({ deletionProtection: true });
    expect(pending).toMatch(/pending changes:\n +update alicloud_instance/);
    expect(await project.fails('replace', 'cache-2', '--delete-data', '--yes')).toContain('is protected');
    expect(await project.fails('replace', 'cache-2')).toMatch(/data disk is kept[^]*Add --yes/);
    cloud.provider.faults.add({ kind: 'no-stock' });
    expect(await project.fails('replace', 'cache-2', '--dry-run')).toMatch(/FAILED.*ecs\.g8i\.large/);
    expect(cloud.provider.journal).toEqual([]);
    expect(protections()).toEqual([true, true, true]);
  });

  it('replaces a protected machine from another computer, and keeps its data', async () => {
    const [id, otherId, before] = [idOf(machine), idOf(other), disks()];
    project.changeComputer();
    expect(await project.succeeds('replace', 'cache-2', '--yes')).toContain('is being replaced');
    expect(idOf(machine)).not.toBe(id);
    expect([idOf(other), disks(), protections()]).toEqual([otherId, before, [true, true, true]]);
    expect(await ask(await logIn(machine), 'GET', 'kept')).toBe('yes');
    const configuration = readFileSync(join(project.directory, 'cdktf.out/stacks/local/cdk.tf.json'), 'utf8');
    expect(configuration).not.toContain('"prevent_destroy": false');
    await expectNoChanges();
  });

  it('stops no second host, but replaces the one that hangs', async () => {
    await cloud.instances.stop(idOf(other));
    expect(await project.fails('replace', 'cache-2', '--yes')).toContain('cache-3 is not healthy');
    expect(await project.fails('reboot', 'cache-2')).toContain('unreachable');
    expect(await project.fails('rotate', 'user-passwords', '--yes')).toContain('cache-3 is not healthy');
    expect(await project.succeeds('replace', other, '--yes')).toContain('it is not drained');
    expect(await ask(await logIn(other), 'GET', 'kept')).toBe('yes');
  });

  it('replaces a machine that was deleted', async () => {
    await cloud.instances.lose(other, 'kept');
    expect(await project.succeeds('replace', other, '--yes')).toContain('is gone');
    await expectNoChanges();
  });

  it('rotates passwords, and prints none', async () => {
    const old = await logIn(machine);
    const output = await project.succeeds('rotate', 'user-passwords', '--yes');
    const fresh = await logIn(machine);
    await expect(ask(old, 'PING')).rejects.toThrow('WRONGPASS');
    expect(await ask(fresh, 'GET', 'kept')).toBe('yes');
    expect([old, fresh].filter(({ password }) => output.includes(password))).toEqual([]);
  });

  it('replaces a data disk that is not declared as protected', async () => {
    project.change({ deletionProtection: false });
    await project.mustApply();
    const before = disks();
    await project.succeeds('replace', 'cache-2', '--delete-data', '--yes');
    expect(disks().filter((id) => before.includes(id))).toHaveLength(2);
    expect(await ask(await logIn(machine), 'GET', 'kept')).toBe('yes');
  });

  it('adds a second product to the machines, grows to five and shrinks again', async () => {
    const [before, machines] = [disks(), instances().map(({ id }) => id)];
    await addRabbitMq();
    const traffic = await startTraffic();
    await project.outputOf({ brokers: 5 });
    expect(await project.succeeds('status')).toMatch(/cache: 3 of 3 healthy[^]*orders: 5 of 5 healthy/);
    const folders = (name: string): Promise<string> =>
      cloud.instances.machine(name).execOrThrow('cd /var/lib/brokers/data && mountpoint -q . && ls shared');
    expect(await folders(other)).toMatch(/cache-3[^]*orders-3/);
    expect(await folders('shared-5')).toMatch(/^orders-5\S*$/);
    const shrunk = await project.outputOf({ brokers: 3 });
    expect(shrunk.match(/\S+ leaves$/gm)).toEqual(['orders-5 leaves', 'orders-4 leaves']);
    await expectNoLoss('growing and shrinking', traffic);
    expect(instances().map(({ id }) => id)).toEqual(machines);
    expect(disks()).toEqual(expect.arrayContaining(before));
    expect(disks(), 'the disks of the removed machines stay').toHaveLength(5);
    expect(await ask(await logIn(machine), 'GET', 'kept')).toBe('yes');
    await expectNoChanges();
  });

  it('recovers RabbitMQ on the last machine once the cloud reports the others as stopped', async () => {
    await addRabbitMq();
    const traffic = await startTraffic();
    // One after the other, so that the survivor has every confirmed message.
    await cloud.instances.stop(idOf(machine));
    await traffic.goesOn(2);
    await cloud.instances.stop(idOf(other));
    await eventually('a rejection', 120, async () => {
      expect(await project.fails('recover', 'orders', '--yes')).toContain('may still serve clients');
      return true;
    });
    const ids = [idOf(machine), idOf(other)];
    for (const id of ids) cloud.provider.change(INSTANCE, id, { status: 'Stopped' });
    await eventually('a recovery', 120, () => project.succeeds('recover', 'orders', '--yes'), 5000);
    await traffic.goesOn(2);
    for (const id of ids) {
      cloud.provider.change(INSTANCE, id, { status: 'Running' });
      await cloud.instances.boot(id);
    }
    const status = await eventually('healthy', 240, () => project.succeeds('status'), 10_000);
    expect(status.match(/keeps its data from before a recovery/g)).toHaveLength(2);
    await expectNoLoss('the loss of two machines', traffic);
  });
});
