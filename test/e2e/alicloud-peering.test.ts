import { App, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { AlibabaCloudProvider } from '../../lib/alicloud/alibaba-cloud-provider';
import { Network } from '../../lib/alicloud/network/network';
import { NetworkPeering } from '../../lib/alicloud/network/network-peering';
import { useProvider } from '../../lib/alicloud/provider/provider-scope';
import { addFederationLinks } from '../../lib/environments';
import { parseSitesSettings } from '../../lib/environments/settings/site-settings';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { AlicloudProvider, startAlicloudProvider } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { BROKER, platformIn, PROXY } from '../alicloud/ecs-fixture';
import { NETWORK, oneCluster } from '../stacks/fewest-settings';
import { resourcesAlone } from './support/resources-alone';
import { TerraformFolder } from './support/terraform';

let provider: AlicloudProvider;
const folder = new TerraformFolder();

beforeAll(async () => {
  provider = await startAlicloudProvider();
});

afterAll(() => {
  folder.remove();
  provider.stop();
});

it('two sites of two regions are connected and let each other in, settle, and go away again', async () => {
  const stack = new TerraformStack(new App(), 'networks');
  new AlibabaCloudProvider(stack, 'hangzhou', { region: 'cn-hangzhou' });
  const other = new AlibabaCloudProvider(stack, 'other', { region: 'cn-beijing', alias: 'north' });
  const north = new Construct(stack, 'north');
  useProvider(north, other);
  const near = new Network(stack, 'south', { cidr: '10.1.0.0/16', zones: ['cn-hangzhou-h'] });
  const far = new Network(north, 'network', { cidr: '10.2.0.0/16', zones: ['cn-beijing-h'] });
  new NetworkPeering(stack, 'peering', { from: { network: near }, to: { network: far, provider: other } });
  const machines = { rabbitmq: { ...BROKER, zoneSpread: 1 }, proxy: PROXY };
  const site = (scope: Construct, name: string, network: Network): RabbitMqCluster =>
    new RabbitMqCluster(scope, name, {
      platform: platformIn(scope, { network, machines, deletionProtection: false }),
      name,
      hosts: 1,
    });
  addFederationLinks(stack, {
    clusters: { one: site(stack, 'one', near), two: site(north, 'two', far) },
    exchange: 'events',
    queue: 'jobs',
  });
  folder.write(resourcesAlone(stack));
  const applied = await folder.apply(provider.environment);
  expect(applied.code, applied.output).toBe(0);
  expect(provider.resources('alicloud_route_entry')).toHaveLength(2);
  const letIn = provider
    .resources('alicloud_security_group_rule')
    .filter(({ values }) => values['port_range'] === '5672/5672')
    // Rules between cluster members name a security group instead of a CIDR block, and are skipped.
    .flatMap(({ values: { cidr_ip: network } }) =>
      typeof network === 'string' && network !== '' ? [network] : [],
    );
  expect(letIn.sort()).toEqual(['10.1.0.11/32', '10.2.0.11/32']);
  const settled = await folder.plan(provider.environment);
  expect(settled.code, settled.output).toBe(0);
  const destroyed = await folder.destroy(provider.environment);
  expect(destroyed.code, destroyed.output).toBe(0);
  expect(provider.size()).toBe(0);
});

it('two sites with a shovel between them are applied, settle, and go away again', async () => {
  const settings = parseSitesSettings('test', {
    ...NETWORK,
    ...oneCluster('rabbitmq', { hosts: 1, siteLinks: { type: 'shovel', queues: ['orders'] } }),
    deletionProtection: false,
    sites: { near: { cidr: '10.1.0.0/16' }, far: { cidr: '10.2.0.0/16' } },
  });
  folder.write(resourcesAlone(new ProdStack(new App(), 'links', settings)));
  const applied = await folder.apply(provider.environment);
  expect(applied.code, applied.output).toBe(0);
  expect(provider.resources('alicloud_vpc_peer_connection')).toHaveLength(1);
  expect(provider.resources('alicloud_instance')).toHaveLength(2);
  const settled = await folder.plan(provider.environment);
  expect(settled.code, settled.output).toBe(0);
  const destroyed = await folder.destroy(provider.environment);
  expect(destroyed.code, destroyed.output).toBe(0);
  expect(provider.size()).toBe(0);
});
