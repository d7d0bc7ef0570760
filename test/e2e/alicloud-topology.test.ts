import { AlicloudProvider as ProviderBlock } from '@cdktf/provider-alicloud/lib/provider';
import { App, TerraformStack } from 'cdktf';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parseSettings } from '../../lib/environments/settings/settings';
import { AlicloudProvider, startAlicloudProvider } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { platformIn, topology } from '../alicloud/ecs-fixture';
import { NETWORK, oneCluster } from '../stacks/fewest-settings';
import { resourcesAlone } from './support/resources-alone';
import { TerraformFolder } from './support/terraform';

let provider: AlicloudProvider;
let folder: TerraformFolder;

beforeEach(async () => {
  provider = await startAlicloudProvider();
  folder = new TerraformFolder();
});

afterEach(() => {
  folder.remove();
  provider.stop();
});

/** A RabbitMQ cluster behind an HAProxy pair, as the library synthesises it. */
function synthesised(nodes: number): object {
  const stack = new TerraformStack(new App(), 'brokers');
  new ProviderBlock(stack, 'provider', { region: 'cn-hangzhou' });
  topology(stack, platformIn(stack, { deletionProtection: false }), nodes);
  return resourcesAlone(stack);
}

async function apply(nodes: number): Promise<void> {
  folder.write(synthesised(nodes));
  const result = await folder.apply(provider.environment);
  expect(result.code, result.output).toBe(0);
}

describe('a cluster on ECS', () => {
  test('applies, plans nothing the second time and is destroyed without a trace', async () => {
    await apply(3);
    expect(provider.resources('alicloud_instance')).toHaveLength(5);
    const second = await folder.plan(provider.environment);
    expect(second.code, second.output).toBe(0);
    const destroyed = await folder.destroy(provider.environment);
    expect(destroyed.code, destroyed.output).toBe(0);
    expect(provider.size()).toBe(0);
  });

  test('grows by new machines alone: no machine that runs is touched', async () => {
    await apply(3);
    const running = provider.resources('alicloud_instance');
    expect(running).toHaveLength(5);
    provider.journal.length = 0;
    await apply(5);
    expect(provider.resources('alicloud_instance')).toEqual(expect.arrayContaining([...running]));
    const touched = provider.journal.filter(({ operation }) => operation !== 'create');
    expect(touched).toEqual([]);
    const instances = provider.journal.filter(({ type }) => type === 'alicloud_instance');
    expect(instances).toHaveLength(2);
  });
});

describe('Kafka on ECS', () => {
  test('gives clients the name of a network load balancer, which only Terraform knows', async () => {
    const settings = parseSettings('test', { ...NETWORK, ...oneCluster('kafka', { frontEnd: 'nlb' }) });
    folder.write(resourcesAlone(new ProdStack(new App(), 'prod', settings)));
    const applied = await folder.apply(provider.environment);
    expect(applied.code, applied.output).toBe(0);
    const name = provider.resources('alicloud_nlb_load_balancer')[0]?.values['dns_name'] as string;
    expect(applied.output).toContain(`bootstrap_servers = "${name}:19091,${name}:19092,${name}:19093"`);
    // The state contains the text of the files that the roll-out delivers.
    const told = new Set(folder.state().match(/(?<=FORWARDED:\/\/)[a-z][\w.-]+:\d+/g));
    expect([...told].sort()).toEqual([19_091, 19_092, 19_093].map((port) => `${name}:${port}`));
    const second = await folder.plan(provider.environment);
    expect(second.code, second.output).toBe(0);
  });
});

test.each([
  ['zookeeper', 'none', 3, /connect_string = "(10\.0\.\d+\.\d+:2181,?){3}"/],
  ['valkey', 'haproxy-keepalived', 5, /primary_address = "10\.0\.\d+\.\d+:6379"/],
])(
  '%s on ECS with the front end %s applies, and then plans nothing',
  async (product, frontEnd, machines, output) => {
    const settings = parseSettings('test', { ...NETWORK, ...oneCluster(product, { frontEnd }) });
    folder.write(resourcesAlone(new ProdStack(new App(), 'prod', settings)));
    const applied = await folder.apply(provider.environment);
    expect(applied.code, applied.output).toBe(0);
    expect(applied.output).toMatch(output);
    expect(provider.resources('alicloud_instance')).toHaveLength(machines);
    const second = await folder.plan(provider.environment);
    expect(second.code, second.output).toBe(0);
  },
);
