import { App, TerraformOutput } from 'cdktf';
import { parse } from 'yaml';
import { argumentsOf } from '../../../lib/alicloud/overrides/provider-arguments';
import { EnvironmentStack, parseSettings, parseSitesSettings } from '../../../lib/environments';
import { NETWORK, oneCluster, VSWITCHES } from '../../stacks/fewest-settings';
import { all, Synthesised, synthesised } from '../../stacks/synthesised';
import { build, readMachines, stackOf } from './built-environment';

const { zones: _, ...MACHINES } = NETWORK;
const EXISTING = { ...MACHINES, vswitches: VSWITCHES };
const ONE = { ...NETWORK, ...oneCluster('rabbitmq', { hosts: 1 }) };
const SITES = {
  ...NETWORK,
  ...oneCluster('rabbitmq', { hosts: 1, siteLinks: { type: 'shovel', queues: ['orders'] } }),
  sites: { near: { cidr: '10.1.0.0/16' }, far: { cidr: '10.2.0.0/16' } },
};

/** Expects every resource that has the argument to be in the group, and returns their types. */
function expectResourceGroup(json: Synthesised): readonly string[] {
  const types = Object.keys(json.resource).filter(
    (type) => type.startsWith('alicloud_') && 'resource_group_id' in argumentsOf(type),
  );
  expect(
    types.filter((type) => all(json, type).some((each) => each['resource_group_id'] !== 'rg-mq')),
  ).toEqual([]);
  return types.map((type) => type.replace('alicloud_', ''));
}

describe("clusters in a company's vSwitches", () => {
  const { json, text } = build({
    ...EXISTING,
    registry: undefined,
    mirrors: 'china',
    securityGroups: ['sg-office'],
    billing: { method: 'Subscription', months: '12' },
    resourceGroup: 'rg-mq',
    diskPerformanceLevel: 'PL0',
    systemDiskPerformanceLevel: 'pl0',
    dnsZone: 'brokers.internal',
    overrides: { alicloud_instance: { description: 'costs ${price}' }, alicloud_pvtz_zone: { remark: 'mq' } },
    monitoring: { addresses: ['10.7.0.250'] },
    clusters: parse(`
      orders:
        { product: rabbitmq, slot: 3, hosts: 1, frontEnd: slb, dataDiskGiB: 500, diskPerformanceLevel: PL2,
          billing: { method: pay-as-you-go }, securityGroups: [sg-office, sg-audit],
          overrides: { alicloud_instance: { description: orders }, alicloud_slb_listener: { scheduler: rr } } }
      events: { product: kafka, slot: 1, hosts: 1, addresses: [10.7.0.200], frontEnd: haproxy-keepalived }
    `) as unknown,
  });
  const withOrders = (orders: unknown, others: unknown) => ({
    'prod-orders-1': orders,
    'prod-events-1': others,
    'prod-events-proxy-1': others,
    'prod-events-proxy-2': others,
    'prod-monitoring-1': others,
  });

  it('create no network, and output the VPC of the vSwitches', () => {
    expect([...all(json, 'alicloud_vpc'), ...all(json, 'alicloud_vswitch')]).toEqual([]);
    expect(json.output['vpc_id']?.value).toMatch(/data\.alicloud_vswitches\..*vpc_id/);
    expect(readMachines(json, 'private_ip')).toMatchObject({
      'prod-orders-1': '10.7.0.51',
      'prod-events-1': '10.7.0.200',
      'prod-events-proxy-1': '10.7.0.21',
      'prod-monitoring-1': '10.7.0.250',
    });
  });

  it.each([
    ['vswitch_id', 'vsw-h', 'vsw-h'],
    ['instance_charge_type', 'PostPaid', 'PrePaid'],
    ['period', undefined, 12],
    ['renewal_status', undefined, 'AutoRenewal'],
    ['system_disk_performance_level', 'PL0', 'PL0'],
    ['description', 'orders', 'costs $${price}'],
    ['security_groups', [expect.any(String), 'sg-office', 'sg-audit'], [expect.any(String), 'sg-office']],
  ])("set %s on all machines, unless it is a cluster's own", (argument, orders, others) => {
    expect(readMachines(json, argument)).toEqual(withOrders(orders, others));
  });

  it('set the performance level of the data disks', () => {
    expect(
      all(json, 'alicloud_ecs_disk').map((each) => [each['disk_name'], each['performance_level']]),
    ).toEqual([
      ['prod-events-1-data', 'PL0'],
      ['prod-monitoring-1-data', 'PL1'],
      ['prod-orders-1-data', 'PL2'],
    ]);
  });

  it('pass each override to its construct', () => {
    expect(all(json, 'alicloud_slb_listener')).toMatchObject([{ scheduler: 'rr' }]);
    expect(all(json, 'alicloud_pvtz_zone')).toMatchObject([{ remark: 'mq' }]);
  });

  it('are in the resource group', () => {
    expect(expectResourceGroup(json)).toEqual(
      expect.arrayContaining(['instance', 'oss_bucket', 'pvtz_zone', 'slb_acl', 'vpc_ha_vip']),
    );
  });

  it('get their images through the mirrors', () => {
    expect(text.includes('mirrors.aliyun.com/debian')).toBe(true);
  });
});

it('puts the new networks of sites into the resource group, and outputs their ids', () => {
  const settings = parseSitesSettings('prod.yaml', { ...SITES, natGateway: true, resourceGroup: 'rg-mq' });
  const json = synthesised(new EnvironmentStack(new App(), 'prod', settings));
  expect(expectResourceGroup(json)).toEqual(
    expect.arrayContaining(['vpc', 'eip_address', 'vpc_peer_connection', 'nlb_server_group']),
  );
  for (const site of ['near', 'far'])
    expect(json.output[`${site}_vpc_id`]?.value).toContain(`alicloud_vpc.${site}`);
});

it.each([
  [1, ['10.0.0.11', '10.0.0.21', '10.0.0.22']],
  [4, ['10.0.0.71', '10.0.0.81', '10.0.0.82']],
])('gives a cluster and its pair the addresses of slot %i', (slot, addresses) => {
  const json = synthesised(
    stackOf({ ...NETWORK, ...oneCluster('rabbitmq', { hosts: 1, frontEnd: 'haproxy-keepalived', slot }) }),
  );
  expect(Object.values(readMachines(json, 'private_ip')).sort()).toEqual(addresses);
});

it.each(['vpc_id', 'vpc'])("keeps the program's own output vpc_id with the construct id %s", (id) => {
  const stack = stackOf(ONE);
  new TerraformOutput(stack, id, { value: 'own' }).overrideLogicalId('vpc_id');
  expect(synthesised(stack).output['vpc_id']?.value).toBe('own');
});

it('warns about overrides of resources that it does not create', () => {
  const overrides = { alicloud_slb_listener: { scheduler: 'rr' }, alicloud_vpc: { description: 'mq' } };
  const stack = stackOf({ ...ONE, overrides });
  expect(all(synthesised(stack), 'alicloud_vpc')).toMatchObject([{ description: 'mq' }]);
  const notes = stack.node.findAll().flatMap(({ node }) => node.metadata.map(({ data }) => String(data)));
  expect(notes.join().match(/overrides\.\w+ has no effect/g)).toEqual([
    'overrides.alicloud_slb_listener has no effect',
  ]);
});

describe('the reader', () => {
  const CLUSTER = 'clusters: { a: { product: kafka, slot: 1,';
  const VSWITCH = '{ id: vsw-a, zone: cn-beijing-h, cidr: 10.0.0.0/24 }';

  it.each([
    ['zones: [cn-beijing-h]', 'zones: has no effect together with vswitches: remove it'],
    ['cidr: 10.0.0.0/16', 'cidr: has no effect together with vswitches'],
    ['natGateway: true', 'add SNAT entries'],
    ['vswitches: []', 'vswitches: must name at least one vSwitch'],
    ['vswitches: [{ id: vsw-a, zone: cn-beijing-h }]', 'vswitches.0.cidr: is missing: name its CIDR block'],
    [`vswitches: [${VSWITCH}, ${VSWITCH}]`, 'vswitches.1.id: must be unique, got vsw-a twice'],
    ['region: cn-hangzhou', 'vswitches.0.zone: must be a zone of cn-hangzhou, got cn-beijing-h'],
    ['securityGroups: [office]', 'securityGroups.0: must be an id such as sg-bp1a2b3c, got "office"'],
    ["resourceGroup: 'rg-${x}'", 'resourceGroup: must be an id'],
    ['billing: { method: subscription, months: 10 }', 'billing.months: must be 1 to 9, 12,'],
    ['billing: { method: pay-as-you-go, months: 1 }', 'billing.months: has no effect'],
    ['diskPerformanceLevel: PL2', 'clusters.a.dataDiskGiB: must be at least 461 for PL2, got 100'],
    ['systemDiskPerformanceLevel: PL3', 'systemDiskGiB: must be at least 1261 for PL3, got 40'],
    ['{ diskPerformanceLevel: PL0, diskCategory: cloud_auto }', 'needs the diskCategory cloud_essd'],
    ['overrides: { instance: {} }', 'did you mean alicloud_instance?'],
    [
      'overrides: { alicloud_instance: { descripton: a } }',
      '  overrides.alicloud_instance.descripton: is not an',
    ],
    ['overrides: { alicloud_instance: { period: } }', 'period: must be a whole number, got null'],
    ['overrides: { alicloud_instance: { image_id: m-2 } }', /cannot be overridden: use the setting image$/],
    ['overrides: { alicloud_instance: { user_data: a } }', 'cannot be overridden: leave it out'],
    [
      'overrides: { alicloud_nlb_server_group: { health_check: { healthy_threshold: 2 } } }',
      'needs TypeScript',
    ],
    [`${CLUSTER} overrides: { alicloud_pvtz_zone: {} } } }`, 'set it at the top level'],
    [
      `${CLUSTER} billing: { method: pay-as-you-go, autoRenew: true } } }`,
      'clusters.a.billing.autoRenew: has no',
    ],
    ['slot: 2', 'slot: is a setting of one cluster'],
    ['machines: [10.0.0.1]', 'vswitches: applies only to Alibaba Cloud'],
  ])('rejects %s', (change, message) => {
    const values = {
      ...EXISTING,
      clusters: { a: { product: 'kafka', slot: 1 } },
      ...(parse(change) as object),
    };
    expect(() => parseSettings('prod.yaml', values)).toThrow(message);
  });

  it('says that sites in existing networks need TypeScript', () => {
    expect(() => parseSitesSettings('prod.yaml', { ...SITES, vswitches: VSWITCHES })).toThrow(
      'in TypeScript',
    );
  });
});
