import { App, TerraformStack, Testing } from 'cdktf';
import { Peer, Port } from '../../../lib';
import { AlibabaCloudProvider, Network, SecurityGroup } from '../../../lib/alicloud';
import { isOwnCloudResource } from '../../../lib/alicloud/account/own-resources';
import { ConfigurationFile, References } from '../../../lib/core/terraform/expressions/references';
import { EnvironmentStack } from '../../../lib/environments';
import { parseSettings } from '../../../lib/environments/settings/settings';

const SETTINGS = {
  region: 'cn-hangzhou',
  zones: ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'],
  instanceType: 'ecs.g8i.large',
  image: 'ubuntu_24_04_x64_20G_alibase_20260828.vhd',
  os: 'ubuntu-24.04',
  clients: ['10.0.0.0/8'],
  imageBucket: { region: 'cn-hongkong' },
  natGateway: true,
  dnsZone: 'brokers.internal',
  resourceGroup: 'rg-shop',
  backup: { to: { kind: 'oss', bucket: 'acme-backups' }, snapshots: {} },
  clusters: {
    yearly: {
      product: 'rabbitmq',
      slot: 1,
      frontEnd: 'slb',
      billing: { method: 'subscription', months: 12 },
    },
    hourly: { product: 'rabbitmq', slot: 2, frontEnd: 'nlb', hosts: 1 },
  },
};

let graph: References;

beforeAll(() => {
  const stack = new EnvironmentStack(new App(), 'prod', parseSettings('test', SETTINGS));
  graph = new References(JSON.parse(Testing.synth(stack, true)) as ConfigurationFile);
});

function listBlocks(pattern: RegExp): readonly string[] {
  const found = graph.listBlocks().filter((address) => pattern.test(address));
  expect(found, String(pattern)).not.toEqual([]);
  return found;
}

const BILLED = /^alicloud_(?:instance|ecs_disk|[ns]lb_load_balancer|nat_gateway|eip_address)\./;
const SUBSCRIPTIONS = /^alicloud_instance\..*yearly/;

it.each<[RegExp, RegExp]>([
  [/Account_resource-groups/, /^alicloud_(?:vpc|security_group)\./],
  [/Account_check/, /Account_dry-run/],
  [/Account_dry-run/, /^alicloud_(?:pvtz_zone|oss_bucket)\./],
  [/Account_dry-run|archives_upload/, BILLED],
  [
    /^alicloud_(?:pvtz_zone|pvtz_zone_attachment|ecs_auto_snapshot_policy|slb_acl|nlb_server_group)\./,
    BILLED,
  ],
  [/^alicloud_(?:ram_\w+|ecs_deployment_set)\./, BILLED],
  [/^alicloud_(?:security_group_rule|slb_acl_entry_attachment)\./, BILLED],
  [
    /^alicloud_(?:[ns]lb_listener|slb_server_group|pvtz_zone_record)\./,
    /^alicloud_(?:nat_gateway|eip_address|ecs_disk|instance)\./,
  ],
  [/^alicloud_(?:eip_association|snat_entry)\./, /^alicloud_(?:ecs_disk|instance)\./],
  [/^alicloud_ecs_auto_snapshot_policy_attachment\./, /^alicloud_instance\./],
  [/^alicloud_[ns]lb_load_balancer\./, /^alicloud_(?:nat_gateway|eip_address|ecs_disk|instance)\./],
  [/^alicloud_(?:nat_gateway|eip_address)\./, /^alicloud_(?:ecs_disk|instance)\./],
  [
    /^alicloud_(?:ecs_disk|[ns]lb_listener|snat_entry|pvtz_zone_record)\.|^alicloud_instance\..*hourly/,
    SUBSCRIPTIONS,
  ],
])('a deploy creates %s before %s', (first, second) => {
  const unordered = listBlocks(second).flatMap((later) => {
    const before = graph.follow(later);
    return listBlocks(first).flatMap((each) =>
      before.has(each) ? [] : `${later} does not wait for ${each}`,
    );
  });
  expect(unordered).toEqual([]);
});

it('makes purchases wait for the firewall rules through one step, which has no trigger', () => {
  const blocks = listBlocks(/^alicloud_(?:instance|ecs_disk|nat_gateway)\./).map((each) =>
    graph.findBlock(each),
  );
  expect(JSON.stringify(blocks)).not.toMatch(/alicloud_(?:security_group_rule|slb_acl_entry_attachment)/);
  const [step = ''] = listBlocks(/Account_free-resources/);
  expect(Object.keys(graph.findBlock(step) ?? {}).filter((key) => key !== '//')).toEqual(['depends_on']);
});

it('buys load balancers after the DNS records of hosts, and before those of their own addresses', () => {
  const balancers = listBlocks(/^alicloud_[ns]lb_load_balancer\./);
  const before = graph.follow(balancers);
  const later = listBlocks(/^alicloud_pvtz_zone_record\./).filter((each) => !before.has(each));
  expect(
    later.map((each) => balancers.filter((balancer) => graph.follow(each).has(balancer)).length),
  ).toEqual([1, 1]);
});

it('buys the gateway of a stack without machines after its rules, except one that needs the purchase', () => {
  const stack = new TerraformStack(new App(), 'network');
  new AlibabaCloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
  const network = new Network(stack, 'network', {
    cidr: '10.0.0.0/16',
    zones: SETTINGS.zones,
    natGateway: true,
  });
  const { connections } = new SecurityGroup(stack, 'firewall', { network });
  connections.allowFrom(Peer.ipv4('10.0.0.0/8'), Port.tcp(80));
  const eip = network.node
    .findAll()
    .filter(isOwnCloudResource)
    .find((each) => each.terraformResourceType === 'alicloud_eip_address');
  connections.allowFrom(Peer.ipv4(`${eip?.getStringAttribute('ip_address')}/32`), Port.tcp(443));
  const own = new References(JSON.parse(Testing.synth(stack, true)) as ConfigurationFile);
  const before = own.follow(own.listBlocks().filter((each) => BILLED.test(each)));
  const rules = [...before].filter((each) => each.startsWith('alicloud_security_group_rule.'));
  expect(rules.map((each) => own.findBlock(each)?.['port_range'])).toEqual(['80/80']);
});

it('buys subscriptions at the same time, and has no cycle', () => {
  const [one = '', ...others] = listBlocks(SUBSCRIPTIONS);
  expect(others.filter((each) => graph.follow(each).has(one) || graph.follow(one).has(each))).toEqual([]);
  expect(listBlocks(/^alicloud_/).filter((each) => graph.follow(graph.findBlock(each)).has(each))).toEqual(
    [],
  );
});
