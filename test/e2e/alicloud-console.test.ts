// Deploys under the printed policy into an account that others use and change. No broker runs.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { CommandResult } from '../../scripts/command';
import { AlicloudProvider, parsePolicies } from '../../simulator/lib';
import { NewAccount } from './ecs/new-account';

const PROD = { registry: 'registry.example.com/brokers', natGateway: true, dnsZone: 'brokers.internal' };
const SUBSCRIPTION = {
  instance_charge_type: 'PrePaid',
  renewal_status: 'AutoRenewal',
  auto_renew_period: 12,
};
/** Matches every event that takes a broker out of service. */
const HARM = /^delete |power off|systemctl (stop|disable)|rabbitmq-node leave|before-stop/;

let account: NewAccount;
let provider: AlicloudProvider;

beforeEach(async () => {
  account = await NewAccount.start();
  ({ provider } = account.cloud);
});

afterEach(() => {
  account.remove();
});

async function succeed(result: Promise<CommandResult>): Promise<string> {
  const { code, output } = await result;
  expect(code, output.slice(-4000)).toBe(0);
  return output;
}

/** Expects a command to fail for `reason`, without harm to the cluster. */
async function expectRejection(result: Promise<CommandResult>, reason: string | RegExp): Promise<void> {
  account.cloud.events = [];
  const { code, output } = await result;
  expect(output.slice(-20_000)).toMatch(reason);
  expect({ code, harm: account.cloud.matching(HARM) }).toEqual({ code: 1, harm: [] });
}

async function attachPolicy(): Promise<void> {
  provider.faults.add({
    kind: 'policy',
    statements: parsePolicies((await account.brokers('policy')).stdout),
  });
}

/** Changes the resources of a kind whose name has `part`. */
function change(kind: string, values: Parameters<AlicloudProvider['add']>[1], part = ''): void {
  for (const {
    type,
    id,
    values: { instance_name: host, disk_name: disk },
  } of provider.resources(`alicloud_${kind}`))
    if (JSON.stringify([host, disk]).includes(part)) provider.change(type, id, values);
}

const read = (kind: string, name: string): unknown[] =>
  provider.resources(`alicloud_${kind}`).flatMap(({ values }) => values[name] ?? []);
const addVpc = (): Promise<string> => provider.add('alicloud_vpc', { cidr_block: '10.0.0.0/16' });
const listBound = (): string[] =>
  (read('pvtz_zone_attachment', 'vpcs') as { vpc_id: string }[]).map((each) => each.vpc_id).sort();
const destroy = (): Promise<CommandResult> => account.terraform('destroy', '-auto-approve');

function bind(ids: readonly string[]): void {
  change('pvtz_zone_attachment', {
    vpc_ids: ids,
    vpcs: ids.map((id) => ({ vpc_id: id, region_id: 'cn-hangzhou' })),
  });
}

it('buys nothing while a pod has an address, and discards no subscription', async () => {
  const [vpcId, cidr] = [await addVpc(), '10.0.1.0/24'];
  const vswitchId = await provider.add('alicloud_vswitch', {
    vpc_id: vpcId,
    cidr_block: cidr,
    zone_id: 'cn-hangzhou-h',
  });
  const pod = await provider.add('alicloud_ecs_network_interface', {
    vswitch_id: vswitchId,
    private_ip_addresses: ['10.0.1.12'],
  });
  account.useNeighbours({ platform: 'dedicated', existing: { vpcId, vswitchId, cidr }, dnsVpcs: [] });
  await attachPolicy();
  const reason = `orders-2 needs 10.0.1.12, which the network interface ${pod} has`;
  await expectRejection(account.brokers('check'), reason);
  await expectRejection(account.deploy(), reason);
  expect(account.billed).toEqual([]);

  provider.remove('alicloud_ecs_network_interface', pod);
  account.cloud.rejections = [{ of: /^create alicloud_instance.*orders-3/ }];
  expect((await account.deploy()).code).toBe(1);
  change('instance', SUBSCRIPTION, 'orders-2');
  await expectRejection(account.brokers('discard', '--yes', '--delete-data'), 'orders-2 is a subscription');
  change('instance', { instance_charge_type: 'PostPaid' });
  await succeed(account.brokers('discard', '--yes', '--delete-data'));
  expect(provider.size()).toBe(2);
});

it('buys subscriptions in existing vSwitches once another slot avoids the taken addresses', async () => {
  const vpc = await addVpc();
  const vswitches = await Promise.all(
    ['h', 'i', 'j'].map(async (letter, index) => {
      const [zone, cidr] = [`cn-hangzhou-${letter}`, `10.0.${index}.0/24`];
      return {
        id: await provider.add('alicloud_vswitch', { vpc_id: vpc, cidr_block: cidr, zone_id: zone }),
        zone,
        cidr,
      };
    }),
  );
  await provider.add('alicloud_ecs_network_interface', {
    vswitch_id: vswitches[0]?.id ?? '',
    private_ip_addresses: ['10.0.0.10', '10.0.0.34'],
  });
  const settings = {
    zones: undefined,
    cidr: undefined,
    vswitches,
    registry: PROD.registry,
    dnsZone: PROD.dnsZone,
    resourceGroup: 'rg-first',
    billing: { method: 'subscription', months: 12, autoRenew: true },
  };
  account.configure(settings);
  await attachPolicy();
  await expectRejection(account.deploy(), /load balancer \S+ needs 10\.0\.0\.10, .* another slot/);
  expect(account.billed).toEqual([]);

  account.configure(settings, { slot: 2 });
  await succeed(account.deploy());
  account.configure({ ...settings, resourceGroup: 'rg-second' }, { slot: 2 });
  await succeed(account.deploy());
  expect(read('ecs_disk', 'resource_group_id')).toEqual(Array(3).fill('rg-second'));
  account.configure(settings, { slot: 2, hosts: 5 });
  await expectRejection(account.deploy(), 'prod-rabbitmq-4 needs 10.0.0.34');
  expect([...provider.faults.deniedActions]).toEqual([]);
});

it('binds and unbinds the networks of the code, and keeps a VPC from the console', async () => {
  const [manual, first, second] = [await addVpc(), await addVpc(), await addVpc()];
  account.useNeighbours({ dnsVpcs: [first] });
  await attachPolicy();
  await succeed(account.deploy());
  bind([...listBound(), manual]);
  const expected = listBound()
    .map((id) => (id === first ? second : id))
    .sort();
  await succeed(account.terraform('plan', '-detailed-exitcode'));

  account.useNeighbours({ dnsVpcs: [second] });
  await succeed(account.deploy());
  expect(listBound()).toEqual(expected);

  bind([manual]);
  await succeed(account.deploy());
  expect(listBound()).toEqual(expected);
  await succeed(account.terraform('plan', '-detailed-exitcode'));
});

it('keeps the subscriptions of prod, and stops no broker for a machine that it cannot delete', async () => {
  account.configure(PROD, { hosts: 5 });
  await attachPolicy();
  expect(await succeed(account.deploy())).not.toContain('Check block assertion');
  await expectRejection(destroy(), 'first deploy with deletionProtection: false');

  const vpcs = [...listBound(), await addVpc()].sort();
  bind(vpcs);
  change('instance', { ...SUBSCRIPTION, deletion_protection: false }, 'rabbitmq-5');
  change('ecs_disk', { payment_type: 'Subscription' }, 'rabbitmq-5');
  const reason = 'prod-rabbitmq-5 is a subscription';

  const office = await provider.add('alicloud_security_group', {
    vpc_id: String(read('instance', 'vpc_id')[0]),
  });
  change(
    'instance',
    { security_groups: [String(read('instance', 'security_groups')[0]), office], tags: { owner: 'shop' } },
    'rabbitmq-1',
  );
  const unprotected = { ...PROD, deletionProtection: false };
  account.configure(unprotected, { hosts: 5 });
  expect(await succeed(account.deploy())).toContain(`does not list: security group ${office}, tag owner.`);
  provider.remove('alicloud_security_group', office);
  expect(listBound()).toEqual(vpcs);
  expect(read('instance', 'renewal_status')).toEqual(['AutoRenewal']);
  await succeed(account.terraform('plan', '-detailed-exitcode'));

  await expectRejection(
    account.brokers('replace', 'prod-rabbitmq-5', '--delete-data', '--yes'),
    '5-data is a subscription',
  );
  await expectRejection(destroy(), /5 is a subscription.*5-data is a subscription/);
  expect(await succeed(account.terraform('plan'))).not.toMatch(/(?:hosts-serve|Served)\w+ will be created/);
  account.configure(unprotected, { hosts: 3 });
  await expectRejection(account.deploy(), reason);

  account.configure(unprotected, { hosts: 5 });
  change('instance', { instance_charge_type: 'PostPaid' });
  change('ecs_disk', { payment_type: 'PayAsYouGo' });
  await succeed(destroy());
  expect([...provider.faults.deniedActions]).toEqual([]);
});

it.each([{ platform: 'shared' }, { platform: 'dedicated', rollOut: false }] as const)(
  'destroys nothing of %j while one machine is a subscription',
  async (settings) => {
    account.useNeighbours({ ...settings, deletionProtection: false });
    // These machines keep no deployment record, so a pool's deploy fails after it has bought them.
    await account.deploy();
    change('instance', SUBSCRIPTION, '-2');
    await expectRejection(destroy(), '-2 is a subscription');
  },
);
