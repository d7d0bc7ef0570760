// User data runs only once, so a deploy has to bring existing machines their new scripts and settings.
import { once } from 'node:events';
import { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { nodeScript } from '../../lib/core/node/script';
import { eventually } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { ROOT } from '../../scripts/load';
import { Machine, MachineNetwork, Registry, Servers, startMachineCloud } from '../../simulator/lib';
import type { RoutineSettings } from '../../test/e2e/apps/routine';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { EcsProd, inCluster } from '../../test/e2e/ecs/prod';
import { startBackend } from '../../test/e2e/pipelines/backend';
import { Deployment } from '../../test/e2e/support/deployment';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { succeeding } from '../../test/e2e/support/first-project';
import { installRsyslog, reachesSyslog } from '../../test/e2e/support/syslog';
import { connect, drain, publish } from '../../test/e2e/support/traffic';
import { expectOneStartEach, listContainers } from './machine-changes';

/** The last commit without the rsyslog filter. */
const COMMIT = 'e0c854b0';
const BACKLOG = 1000;
const APP = join(ROOT, 'dist/test/e2e/app.js');

let earlier: EarlierVersion;

beforeAll(async () => {
  earlier = await EarlierVersion.at(COMMIT, { apps: ['contract', 'routine'] });
});

afterAll(() => {
  earlier.remove();
});

/** Expects that `upgrade` brings the filter and the scripts, and restarts once for no-new-privileges. */
async function expectUpgradeInPlace(machine: Machine, upgrade: () => Promise<unknown>): Promise<void> {
  const [container = ''] = await listContainers(machine);
  await installRsyslog(machine);
  expect(await reachesSyslog(machine, container)).toBe(true);
  await expectOneStartEach([machine], upgrade);
  expect(await reachesSyslog(machine, container)).toBe(false);
  const read = (path: string): Promise<string> =>
    machine.execOrThrow(`docker exec ${container} cat /opt/brokers/${path}`);
  expect(await read('unpack')).toBe(nodeScript('unpack').text.trim());
  expect(await read('bin/install-files')).toBe(nodeScript('install-files').text.trim());
}

async function expectNewEcsFiles(machine: Machine): Promise<void> {
  expect(await machine.execOrThrow('ls /etc/sysctl.d | grep brokers')).toBe('zz-brokers.conf');
  expect(await machine.execOrThrow('cat /opt/brokers/host/bootstrap')).toBe(
    nodeScript('host-bootstrap').text.trim(),
  );
  expect(await machine.execOrThrow('cat /opt/brokers/host/install-docker')).toContain(
    'brokers-installs-docker',
  );
}

it('upgrades a dedicated ECS machine in place', async () => {
  const prod = await EcsProd.start('e2e-machine-settings', '172.28.192.0/20');
  onTestFinished(() => prod.remove());
  prod.useEarlier(earlier.stacks, { hosts: 1 });
  await succeeding(prod.environments.deploy('prod'));
  const connection = connect(prod.outputs);
  await publish(connection, 'orders', BACKLOG);
  prod.useCurrent(inCluster({ hosts: 1 }));
  const machine = prod.machine('prod-rabbitmq-1');
  await expectUpgradeInPlace(machine, () => prod.deploy());
  await expectNewEcsFiles(machine);
  await prod.expectNoChanges();
  expect((await drain(connection, 'orders', BACKLOG)).size).toBe(BACKLOG);
  await connection.close();

  await machine.execOrThrow('mount -t tmpfs -o size=10m tmpfs /var/log && fallocate -l 10m /var/log/syslog');
  await machine.execOrThrow('systemctl stop rabbitmq');
  expect((await prod.environments.status('prod')).output).toContain(
    'prod-rabbitmq-1: the system disk is 100% full',
  );
});

it('upgrades shared ECS machines in place, where Valkey then does not start with an empty secret', async () => {
  const subnet = '172.25.160.0/22';
  const backend = startBackend();
  await once(backend, 'listening');
  const network = await MachineNetwork.create('e2e-machine-settings', subnet);
  const cloud = await startMachineCloud(network);
  const { valkey } = engineImages();
  const registry = await Registry.start(network, { address: '172.25.163.5', images: [valkey] });
  const state = `http://127.0.0.1:${(backend.address() as AddressInfo).port}/state`;
  const images = { registry: registry.endpoint, image: registry.nameOf(valkey) };
  const project = new Deployment<RoutineSettings>(
    { prefix: 'e2e-mst', subnet, backend: state, ...images },
    'routine',
  );
  onTestFinished(async () => {
    cloud.stop();
    backend.close();
    await Promise.all([network.remove(), project.remove()]);
  });
  project.environment = { ...cloud.environment, HOME: project.directory };
  project.use(earlier.app, 'routine');
  await project.mustApply();
  project.use(APP, 'routine');
  const machine = cloud.instances.machine('shared-3');
  await expectUpgradeInPlace(machine, () => project.mustApply());
  await expectNewEcsFiles(machine);

  await machine.execOrThrow('truncate --size=0 /etc/brokers/services/shared/*/*/secrets/user-app');
  await machine.execOrThrow("systemctl restart 'shared.*'");
  await eventually(
    'status names the secret',
    60,
    async () => /secret user-app is empty/.exec((await project.brokers('status')).output)?.[0],
  );
  await project.mustApply();
  await project.succeeds('status');
});

it('upgrades an own server in place', async () => {
  const subnet = '172.25.85.0/24';
  const servers = await Servers.start('e2e-machine-settings', subnet, { count: 1 });
  onTestFinished(() => servers.remove());
  const cluster = await DeployedRow.of('rabbitmq', {
    ...{ prefix: 'e2e-mst', subnet, front: { hosts: 1 }, props: { hosts: 1 } },
    servers: { machines: servers.logins, sshConfig: servers.sshConfig },
  });
  onTestFinished(() => cluster.remove());
  cluster.use(earlier.app, 'contract');
  await cluster.mustApply();
  cluster.use(APP, 'contract');
  for (const machine of servers.machines) await expectUpgradeInPlace(machine, () => cluster.mustApply());
  await cluster.expectEmptyPlan();
});
