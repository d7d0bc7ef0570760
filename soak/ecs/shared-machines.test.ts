// RabbitMQ and Valkey on the same ECS machines, with what the machines then share: the backups' role, the
// monitoring, and each restart. `routine` has the commands that replace such machines.
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import type { SharedMachinesOutputs, SharedMachinesSettings } from '../../test/e2e/apps/shared-machines';
import { S3Service } from '../../test/e2e/backup/s3-service';
import { accessOf } from '../../test/e2e/contract/rabbitmq';
import { LIMIT_MILLISECONDS } from '../../test/e2e/contract/step';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';
import { expectBillingStack } from '../../test/e2e/support/billing-stack';
import { Deployment } from '../../test/e2e/support/deployment';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { Access, open, rabbitMqClient } from '../../test/e2e/traffic/rabbitmq';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { ask } from '../../test/e2e/valkey/replication';

const SUBNET = '172.25.164.0/22';
let network: MachineNetwork;
let cloud: MachineCloud;
let s3: S3Service;
let deployment: Deployment<SharedMachinesSettings>;
let outputs: SharedMachinesOutputs;
let jobs: Access;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-shared-machines', SUBNET);
  s3 = await S3Service.create(`${network.gateway}:19003`, false);
  deployment = new Deployment(
    { prefix: 'e2e-in-cloud', subnet: SUBNET, endpoint: s3.url, instanceType: 'ecs.g8i.xlarge' },
    'shared-machines',
  );
  const servicesFolder = mkdtempSync(join(deployment.directory, '.services-'));
  cloud = await startMachineCloud(network, undefined, { servicesFolder });
  deployment.environment = { ...cloud.environment };
  await deployment.mustApply();
  outputs = await deployment.outputs();
  const endpoint = outputs.addresses.map((address) => `${address}:5672`).join();
  jobs = accessOf({ endpoint, user: 'app', password: outputs.password });
}, LIMIT_MILLISECONDS);

afterAll(async () => {
  cloud.stop();
  await Promise.all([s3.remove(), network.remove()]);
  await deployment.remove();
});

/** Only the primary accepts writes. */
function tellValkey(...command: readonly string[]): Promise<unknown> {
  const login = { port: 6379, username: 'app', password: outputs.password };
  return eventually('the primary', 60, () =>
    Promise.any(outputs.addresses.map((host) => ask({ ...login, host }, ...command))),
  );
}

it("lets an application's stack declare on RabbitMQ", () => expectBillingStack(deployment, jobs));

it('restores the backup of one product, and leaves the other alone', async () => {
  const connection = open(jobs, 30_000);
  try {
    await connection.queueDeclare({ queue: 'by-client', durable: true });
    await tellValkey('SET', 'greeting', 'hello');
    await deployment.succeeds('backup', 'now', 'local');
    await connection.queueDelete('by-client');
    await tellValkey('SET', 'greeting', 'later');
    await deployment.succeeds('restore', 'local', 'jobs', '--yes');
    expect(await connection.queueDeclare({ queue: 'by-client', passive: true })).toMatchObject({
      queue: 'by-client',
    });
  } finally {
    await connection.close();
  }
  expect(await tellValkey('GETSET', 'greeting', 'later')).toBe('later');
  await deployment.succeeds('restore', 'local', 'cache', '--yes');
  expect(await tellValkey('GETSET', 'greeting', 'hello')).toBe('hello');
});

it('names a stopped service, and none of its neighbours', async () => {
  const monitoring = new MonitoringHost(deployment);
  await monitoring.calm();
  await monitoring.expectHealthyOverview();
  await cloud.instances.machine('local-shared-2').execOrThrow("systemctl stop '*cache-2.sentinel.service'");
  await monitoring.fires('ServiceDown');
  const down = (await monitoring.firing()).filter(({ name }) => name.endsWith('Down'));
  expect(down).toMatchObject([{ labels: { host: 'cache-2', service: 'sentinel' } }]);
  await deployment.succeeds('repair', 'local');
});

it(
  'gives the machines another instance type in turn, and loses no backlog',
  async () => {
    await tellValkey('SET', 'kept', 'yes');
    let consume = (): void => undefined;
    const consumeAfter = new Promise<void>((done) => (consume = done));
    const traffic = await Traffic.start(rabbitMqClient(jobs, 'orders', { consumeAfter }));
    const instances = () => cloud.provider.resources('alicloud_instance');
    const before = instances().map(({ id }) => id);
    await deployment.outputOf({ instanceType: 'ecs.g8i.2xlarge' }).finally(consume);
    await expectNoLoss('another instance type', traffic);
    expect(instances().map(({ id, values }) => [id, values['instance_type']])).toEqual(
      before.map((id) => [id, 'ecs.g8i.2xlarge']),
    );
    expect(await tellValkey('GETSET', 'kept', 'yes')).toBe('yes');
    expect((await deployment.plan()).output).toContain('No changes.');
  },
  LIMIT_MILLISECONDS,
);
