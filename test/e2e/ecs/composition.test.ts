import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { run } from '../../../scripts/command';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../../simulator/lib';
import { EmptyProject } from '../../package/empty-project';
import { allowDebianBuilds, FirstProject, succeeding } from '../support/first-project';

const CIDR = '172.26.228.0/22';
const installed = new EmptyProject([]);
const project = new FirstProject(installed, 'rabbitmq');
let network: MachineNetwork;
let cloud: MachineCloud;

interface Outputs {
  readonly endpoints: { readonly value: string[] };
  readonly password: { readonly value: string };
}

function readState(stack: string): string {
  return readFileSync(join(project.directory, `terraform.${stack}.tfstate`), 'utf8');
}

function readOutputs(stack: string): Outputs {
  return (JSON.parse(readState(stack)) as { readonly outputs: Outputs }).outputs;
}

function editApp(from: string | RegExp, to: string): void {
  const path = join(project.directory, 'main.mts');
  writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
}

async function connectAs<T>(username: string, work: (connection: Connection) => Promise<T>): Promise<T> {
  const { endpoints, password } = readOutputs(username);
  const connection = new Connection({ hosts: endpoints.value, username, password: password.value });
  try {
    return await work(connection);
  } finally {
    connection.unsafeDestroy();
  }
}

function publishOrder(user: string, body: string): Promise<void> {
  const envelope = { exchange: 'events', routingKey: 'order.created' };
  return connectAs(user, (connection) => connection.createPublisher({ confirm: true }).send(envelope, body));
}

async function receiveOrder(): Promise<unknown> {
  const message = await connectAs('billing', (connection) =>
    connection.basicGet({ queue: 'billing', noAck: true }),
  );
  return message?.body;
}

/** Lists the applications whose security groups may reach the AMQP port. */
function listAdmitted(): readonly unknown[] {
  const sources = cloud.provider
    .resources('alicloud_security_group_rule')
    .filter(({ values }) => values['port_range'] === '5672/5672')
    .map(({ values }) => values['source_security_group_id']);
  return cloud.provider
    .resources('alicloud_security_group')
    .filter(({ id }) => sources.includes(id))
    .map(({ values }) => values['security_group_name'])
    .filter((name) => name === 'shop-servers' || name === 'billing-servers')
    .sort();
}

async function expectEmptyPlans(...stacks: readonly string[]): Promise<void> {
  for (const stack of stacks) {
    const output = await succeeding(project.cdktf('diff', stack));
    expect(output).toContain('No changes.');
    expect(output).not.toContain('Warning');
  }
}

beforeAll(async () => {
  await installed.install('.');
  await project.init((program) => program, '--platform', 'alicloud');
  cpSync(join(installed.installed('cdktf-brokers'), 'examples/composition'), project.directory, {
    recursive: true,
  });
  allowDebianBuilds(project.directory, 'stacks.mts');
  network = await MachineNetwork.create('e2e-composition', CIDR);
  const servicesFolder = mkdtempSync(join(installed.directory, 'services-'));
  cloud = await startMachineCloud(network, undefined, { servicesFolder });
  project.environment = { ...cloud.environment, CIDR };
});

afterAll(async () => {
  cloud.stop();
  await network.remove();
  installed.remove();
});

it("passes the example's unit tests in a new project", async () => {
  const tests = run(process.execPath, ['--test', 'stacks.test.mts'], { cwd: project.directory });
  expect(await succeeding(tests)).toContain('pass 3');
});

it('deploys all stacks at once, and then plans no change', async () => {
  const output = await succeeding(project.cdktf('deploy', '*', '--auto-approve'));
  expect(listAdmitted()).toEqual(['billing-servers', 'shop-servers']);
  await publishOrder('shop', 'from the shop');
  const password = readOutputs('shop').password.value;
  expect([output, readState('brokers'), readState('billing')].map((text) => text.includes(password))).toEqual(
    [false, false, false],
  );
  await expectEmptyPlans('network', 'brokers', 'shop', 'billing');
});

it('loses one application without harm to the other', async () => {
  await succeeding(project.cdktf('destroy', 'shop', '--auto-approve'));
  editApp(/.*'shop'.*\n/, '');
  expect(listAdmitted()).toEqual(['billing-servers']);
  const users = await succeeding(project.brokers('cli', 'rabbitmq', '--', 'rabbitmqctl', 'list_users'));
  expect(users.match(/^(?:shop|billing)/gm)).toEqual(['billing']);
  await publishOrder('billing', 'afterwards');
  expect([await receiveOrder(), await receiveOrder()]).toEqual(['from the shop', 'afterwards']);
  await expectEmptyPlans('brokers', 'billing');
  for (const stack of ['brokers', 'billing']) await succeeding(project.brokers('status', stack));
});

it('is destroyed once its protection is off', async () => {
  editApp('deletionProtection: true', 'deletionProtection: false');
  await succeeding(project.cdktf('deploy', '*', '--auto-approve'));
  await succeeding(project.cdktf('destroy', '*', '--auto-approve'));
  expect(cloud.provider.size()).toBe(0);
});
