// Runs `replace` on subscriptions, under the printed policy. No broker runs.
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { parsePolicies } from '../../simulator/lib';
import { NewAccount } from './ecs/new-account';

const INSTANCE = 'alicloud_instance';
const HOST = 'prod-rabbitmq-2';
const PROD = {
  registry: 'registry.example.com/brokers',
  natGateway: true,
  deletionProtection: false,
  billing: { method: 'subscription', months: 12 },
};
const STOP = new RegExp(`^${HOST}: .*systemctl stop`);
const DRAIN = /docker exec rabbitmq \S*rabbitmq-node drain/;
const NEW_DISK = /new system disk/;

let account: NewAccount;

const findMachine = (host = HOST) =>
  account.cloud.provider.resources(INSTANCE).find(({ values }) => values['instance_name'] === host);

/** Replaces `host`, which must keep its instance and leave an empty plan. Returns the output. */
async function replace(host: string, ...options: readonly string[]): Promise<string> {
  const { cloud } = account;
  const id = findMachine(host)?.id;
  cloud.events = [];
  const { code, output } = await account.brokers('replace', host, '--yes', ...options);
  expect(code, output).toBe(0);
  expect(cloud.matching(NEW_DISK)).toEqual([`${host}: new system disk`]);
  expect(findMachine(host)).toMatchObject({
    id,
    values: { status: 'Running', instance_charge_type: 'PrePaid' },
  });
  expect((await account.terraform('plan')).output).toContain('No changes.');
  expect([...cloud.provider.faults.deniedActions]).toEqual([]);
  return output;
}

beforeAll(async () => {
  account = await NewAccount.start();
  account.cloud.reportsHealth = true;
  account.configure(PROD);
  const statements = parsePolicies((await account.brokers('policy')).stdout);
  account.cloud.provider.faults.add({ kind: 'policy', statements });
  const { code, output } = await account.deploy();
  if (code !== 0) throw new Error(output);
});

beforeEach(() => {
  account.cloud.events = [];
  account.cloud.rejections = [];
});

afterAll(() => {
  account.remove();
});

it('drains a running machine, gives it a new system disk and rolls out, although its type is sold out', async () => {
  const { cloud } = account;
  const { id = '', values = {} } = findMachine() ?? {};
  cloud.provider.change(INSTANCE, id, { user_data: Buffer.from('outdated').toString('base64') });
  const shortage = { kind: 'no-stock', instanceType: 'ecs.g8i.large' } as const;
  cloud.provider.faults.add(shortage);
  const userData = values['user_data'];
  expect(await replace(HOST)).toMatch(/keeps its instance[^]*data disk is kept[^]*has a new system disk/);
  cloud.provider.faults.remove(shortage);
  expect(findMachine()?.values['user_data']).toBe(userData);
  cloud.expectOrder(DRAIN, STOP);
  cloud.expectOrder(STOP, NEW_DISK);
  cloud.expectOrder(NEW_DISK, /docker exec .*rabbitmq-node joined/);
  expect(cloud.matching(/^(create|update|delete) /)).toEqual([]);
});

it('repairs a machine that is stopped, and one whose Cloud Assistant is silent', async () => {
  account.cloud.provider.change(INSTANCE, findMachine()?.id ?? '', { status: 'Stopped' });
  expect(await replace(HOST)).toContain('it is not drained');
  account.cloud.silent.add(HOST);
  expect(await replace(HOST)).toContain('it is not drained');
});

it('replaces the data disk too, whose serial number the new system disk gets', async () => {
  const { cloud } = account;
  expect(await replace(HOST, '--delete-data')).toContain('DATA DISK IS DELETED');
  cloud.expectOrder(STOP, /^delete alicloud_ecs_disk/);
  cloud.expectOrder(/^create alicloud_ecs_disk/, NEW_DISK);
  const disk = cloud.provider
    .resources('alicloud_ecs_disk')
    .find(({ values }) => values['disk_name'] === `${HOST}-data`);
  const userData = Buffer.from(findMachine()?.values['user_data'] as string, 'base64').toString();
  expect(userData).toContain(`DISK_SERIAL='${disk?.id.slice('d-'.length)}'`);
});

it('keeps the system disk of a host that cannot be drained, and a deploy then leaves an empty plan', async () => {
  account.cloud.rejections = [{ of: DRAIN }];
  const { code, output } = await account.brokers('replace', HOST, '--yes');
  expect(output).toContain(`${HOST} keeps its machine`);
  expect({ code, harm: account.cloud.matching(/power off|systemctl stop/) }).toEqual({ code: 1, harm: [] });
  account.cloud.rejections = [];
  expect((await account.deploy()).code).toBe(0);
  expect((await account.terraform('plan')).output).toContain('No changes.');
});

it('starts the machine again if the cloud rejects the disk, and drains it again in the next attempt', async () => {
  const { cloud } = account;
  const { faults } = cloud.provider;
  const denial = { kind: 'denied', action: 'ecs:ReplaceSystemDisk' } as const;
  faults.add(denial);
  const { output } = await account.brokers('replace', HOST, '--yes');
  expect(output).toMatch(/ReplaceSystemDisk: Forbidden[^]*replace prod prod-rabbitmq-2 --with-changes/);
  expect(findMachine()?.values['status']).toBe('Running');
  faults.remove(denial);
  faults.deniedActions.clear();
  await replace(HOST, '--with-changes');
  cloud.expectOrder(DRAIN, NEW_DISK);
});

it('does the same for a proxy and for monitoring, which have other services and disks', async () => {
  const { cloud } = account;
  account.configure({ ...PROD, monitoring: {} }, { frontEnd: 'haproxy-keepalived' });
  cloud.provider.faults.clear();
  const deployed = await account.deploy();
  expect(deployed.code, deployed.output).toBe(0);
  const statements = parsePolicies((await account.brokers('policy')).stdout);
  cloud.provider.faults.add({ kind: 'policy', statements });
  for (const host of ['prod-rabbitmq-proxy-1', 'prod-monitoring-1']) await replace(host);
});
