import { App, TerraformStack } from 'cdktf';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { AlibabaCloudProvider, Network } from '../../lib/alicloud';
import { omitUndefined } from '../../lib/core/model/options/options';
import { parseSettings } from '../../lib/environments/settings/settings';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { AlicloudProvider, startAlicloudProvider } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { BROKER, platformIn, ZONES } from '../alicloud/ecs-fixture';
import { NETWORK, oneCluster } from '../stacks/fewest-settings';
import { INSTANCE, stack } from './support/alicloud-stack';
import { resourcesAlone } from './support/resources-alone';
import { TerraformFolder } from './support/terraform';
import { joinLines } from './support/terraform-output';

const UNPROTECTED = { deletionProtection: false };
const GUARD = 'terraform_data.deletionProtection';

let provider: AlicloudProvider;
let folder: TerraformFolder;
/** Resource types whose operations currently fail in the simulated cloud. */
let failing: RegExp | undefined;

beforeEach(async () => {
  failing = undefined;
  provider = await startAlicloudProvider({
    before: ({ type }) => {
      if (failing?.test(type) === true) throw new Error('ServiceUnavailable');
    },
  });
  folder = new TerraformFolder();
});

afterEach(() => {
  folder.remove();
  provider.stop();
});

/** @param keys of the cluster's entry @param top settings beside `clusters` */
function prod(keys: object = {}, top: object = {}, product = 'rabbitmq'): object {
  const clusters = oneCluster(product, { plainNames: true, frontEnd: 'slb', ...keys });
  const settings = parseSettings('test', { ...NETWORK, ...clusters, ...top });
  return resourcesAlone(new ProdStack(new App(), 'prod', settings));
}

async function apply(configuration: object, ...options: readonly string[]): Promise<void> {
  folder.write(configuration);
  const result = await folder.apply(provider.environment, ...options);
  expect(result.code, result.output).toBe(0);
}

/** The configuration with the deletion protection resource under the name that it had in earlier releases. */
function previously(configuration: object): object {
  const { resource, ...rest } = configuration as { resource: Record<string, Record<string, object>> };
  const { deletionProtection = {}, ...others } = resource['terraform_data'] ?? {};
  return {
    ...rest,
    moved: [],
    resource: { ...resource, terraform_data: { ...others, 'deletion-protection': deletionProtection } },
  };
}

/** Ids of all instances of a `terraform_data`. */
function idsOf(name: string): string[] {
  const { resources } = JSON.parse(folder.state()) as {
    resources: { name: string; instances: { attributes: { id: string } }[] }[];
  };
  return resources
    .filter((resource) => resource.name === name)
    .flatMap(({ instances }) => instances.map(({ attributes }) => attributes.id));
}

/** Expects the apply to fail without touching any resource, and returns Terraform's output. */
async function rejection(configuration: object, ...options: readonly string[]): Promise<string> {
  provider.journal.length = 0;
  folder.write(configuration);
  const result = await folder.apply(provider.environment, ...options);
  expect(result.code, result.output).toBe(1);
  expect(provider.journal).toEqual([]);
  return joinLines(result.output);
}

/**
 * The operations on the load balancers themselves (not on listeners or server groups), in the order in which
 * they finished.
 */
function balancersDone(): string[] {
  return provider.journal
    .filter(({ type }) => type.endsWith('_load_balancer'))
    .map(({ operation, type }) => `${operation} ${type}`);
}

/** Address of the first resource of `type` whose name contains `part`. */
function addressOf(type: string, part: string): string {
  const { resources } = JSON.parse(folder.state()) as { resources: { type: string; name: string }[] };
  const found = resources.find((resource) => resource.type === type && resource.name.includes(part));
  return `${type}.${found?.name ?? 'none'}`;
}

function idOf(address: string): string {
  const { resources } = JSON.parse(folder.state()) as {
    resources: { type: string; name: string; instances: { attributes: { id: string } }[] }[];
  };
  const found = resources.find(({ type, name }) => `${type}.${name}` === address);
  return found?.instances[0]?.attributes.id ?? '';
}

describe('deletion protection', () => {
  test("rejects removing a stack's last cluster, also with its platform", async () => {
    const upTo = (last: 'network' | 'platform' | 'cluster'): object => {
      const base = new TerraformStack(new App(), 'base');
      new AlibabaCloudProvider(base, 'provider', { region: 'cn-hangzhou' });
      const network = new Network(base, 'network', { cidr: '10.0.0.0/16', zones: ZONES });
      if (last === 'network') return resourcesAlone(base);
      // The cloud's own deletion protection does not apply to spot instances.
      const overrides = { alicloud_instance: { spot_strategy: 'SpotAsPriceGo' } };
      const platform = platformIn(base, { network, machines: { rabbitmq: { ...BROKER, overrides } } });
      if (last === 'cluster') new RabbitMqCluster(base, 'orders', { platform, hosts: 1 });
      return resourcesAlone(base);
    };
    await apply(upTo('cluster'));
    for (const last of ['platform', 'network'] as const)
      expect(await rejection(upTo(last))).toContain(`${GUARD}["ecs/orders/orders-1 (machine)"]`);
  });

  test('rejects removing a machine, its disk, its network or the front end, before anything is touched', async () => {
    await apply(previously(prod()));
    const guards = idsOf('deletion-protection');
    expect(guards).toHaveLength(4);
    await apply(prod());
    expect(idsOf('deletionProtection')).toEqual(guards);
    const settled = await folder.plan(provider.environment);
    expect(settled.code, settled.output).toBe(0);

    const fewer = await rejection(prod({ hosts: 1 }));
    expect(fewer).toContain(
      `${GUARD}["ecs/prod-rabbitmq/prod-rabbitmq-3 (machine)"] has lifecycle.prevent_d`,
    );
    for (const frontEnd of ['nlb', 'haproxy-keepalived']) {
      const other = await rejection(prod({ frontEnd }));
      expect(other).toContain(`${GUARD}["load-balancer (classic load balancer)"] has lifecycle.prevent_d`);
    }
    expect(await rejection(prod({}, { cidr: '10.1.0.0/16' }))).toMatch(
      /alicloud_vswitch\.\S+ has lifecycle\.prevent_d/,
    );
    for (const type of ['instance', 'ecs_disk_attachment', 'slb_load_balancer']) {
      const address = addressOf(`alicloud_${type}`, '');
      const told = await rejection(prod(), `-replace=${address}`);
      expect(told).toContain(`${address} has lifecycle.prevent_destroy set`);
    }
    // Removing hosts and turning off the protection in one deploy must be rejected: it would detach the disk
    // first, and the cloud would then reject deleting the machine.
    expect(await rejection(prod({ hosts: 1 }, UNPROTECTED))).toContain('prod-rabbitmq-2 (machine)');

    provider.journal.length = 0;
    await apply(prod({}, UNPROTECTED));
    expect(
      provider.journal.map(({ operation, changed }) => [operation, ...changed].join(' ')).sort(),
    ).toEqual(['update delete_protection', ...Array.from({ length: 3 }, () => 'update deletion_protection')]);
    await apply(prod({ hosts: 1 }, UNPROTECTED));
    expect(provider.resources('alicloud_instance')).toHaveLength(1);
    expect(provider.resources('alicloud_ecs_disk')).toHaveLength(3);
    const moved = await rejection(prod({ hosts: 1 }, { ...UNPROTECTED, cidr: '10.1.0.0/16' }));
    expect(moved).toContain('machine prod-rabbitmq-1 keeps address 10.0.0.11 and cannot change to 10.1.0.11');
    await apply(prod({ hosts: 1 }));
    expect(await rejection(prod({ hosts: 1 }), '-destroy')).toContain('has lifecycle.prevent_destroy set');
  });

  test('would without it be noticed by the cloud when the disk of a broker is gone already', async () => {
    const disk = { zone_id: 'cn-hangzhou-h', category: 'cloud_essd', size: 100 };
    const machine = { ...INSTANCE, deletion_protection: true };
    const data = { disk_id: '${alicloud_ecs_disk.data.id}', instance_id: '${alicloud_instance.rabbit.id}' };
    const broker = {
      alicloud_instance: { rabbit: machine },
      alicloud_ecs_disk: { data: disk },
      alicloud_ecs_disk_attachment: { data },
    };
    const all = stack(broker) as { resource: Record<string, object> };
    await apply(all);
    const rest = Object.entries(all.resource).filter(([type]) => !(type in broker));
    folder.write({ ...all, resource: Object.fromEntries(rest) });
    provider.journal.length = 0;
    expect((await folder.apply(provider.environment)).output).toContain('is protected against deletion');
    expect(provider.journal.map(({ type, error }) => [type, error !== undefined])).toEqual(
      expect.arrayContaining([
        ['alicloud_ecs_disk_attachment', false],
        ['alicloud_instance', true],
      ]),
    );
    expect(provider.resources('alicloud_instance')).toMatchObject([{ values: { status: 'Running' } }]);
  });
});

test('without protection a load balancer of the other kind takes the place and the address, one after the other', async () => {
  const behind = (frontEnd: string) => prod({ frontEnd }, UNPROTECTED);
  await apply(behind('slb'));
  provider.journal.length = 0;
  await apply(behind('nlb'));
  await apply(behind('slb'));
  expect(balancersDone()).toEqual([
    'delete alicloud_slb_load_balancer',
    'create alicloud_nlb_load_balancer',
    'delete alicloud_nlb_load_balancer',
    'create alicloud_slb_load_balancer',
  ]);
  const settled = await folder.plan(provider.environment);
  expect(settled.code, settled.output).toBe(0);
});

test('a group above another does not renumber the machines below: it is rejected with possible fixes', async () => {
  const built = (pinned: Readonly<Record<string, readonly string[] | undefined>>): object => {
    const app = new TerraformStack(new App(), 'brokers');
    new AlibabaCloudProvider(app, 'provider', { region: 'cn-hangzhou' });
    const platform = platformIn(app, { deletionProtection: false });
    for (const [id, addresses] of Object.entries(pinned)) {
      const options = omitUndefined({ addresses });
      new RabbitMqCluster(app, id, { platform, hosts: 1, version: RabbitMqVersion.V4_3, ...options });
    }
    return resourcesAlone(app);
  };
  await apply(built({ old: undefined }));
  const refused = await rejection(built({ new: undefined, old: undefined }));
  expect(refused).toContain(
    'machine old-1 keeps address 10.0.0.11 and cannot change to 10.0.0.21: revert the change that moves it',
  );
  await apply(built({ new: ['10.0.0.21'], old: ['10.0.0.11'] }));
  expect(provider.journal.filter(({ operation }) => operation !== 'create')).toEqual([]);
  await apply(built({ old: undefined, new: undefined }));
  expect(provider.journal.filter(({ operation }) => operation !== 'create')).toEqual([]);
});

test('a first deploy that was killed goes on after what it had made is imported, and nothing is stopped', async () => {
  failing = /attachment|listener|invocation/;
  folder.write(prod());
  expect((await folder.apply(provider.environment)).output).toContain('ServiceUnavailable');
  failing = undefined;
  expect(await rejection(prod({ frontEnd: 'nlb' }))).toContain(
    `${GUARD}["load-balancer (classic load balancer)"]`,
  );
  folder.write(prod());
  const [machine, balancer] = ['alicloud_instance', 'alicloud_slb_load_balancer'].map((type) => {
    const address = addressOf(type, '');
    return { address, id: idOf(address) };
  });
  if (machine === undefined || balancer === undefined) throw new Error('nothing was made');
  for (const { address } of [machine, balancer]) await folder.forget(provider.environment, address);
  const failAndImport = async ({ address, id }: typeof machine): Promise<void> => {
    const { output } = await folder.apply(provider.environment);
    expect(output).toContain(`belongs to ${id}\n\n  with ${address},`);
    const imported = await folder.import(provider.environment, address, id);
    expect(imported.code, imported.output).toBe(0);
  };
  // The load balancer is bought before the machines, so each fails a deploy of its own.
  await failAndImport(balancer);
  provider.journal.length = 0;
  await failAndImport(machine);
  await apply(prod());
  expect(
    provider.journal.filter(({ operation, interruption }) => operation === 'delete' || interruption),
  ).toEqual([]);
  expect(provider.resources('alicloud_instance')).toHaveLength(3);
  const settled = await folder.plan(provider.environment);
  expect(settled.code, settled.output).toBe(0);
});

test('Kafka without a roll-out keeps its machines when it gets a bucket for its scripts', async () => {
  const kafka = (top: object): object => prod({ hosts: 1 }, top, 'kafka');
  await apply(kafka({}));
  provider.journal.length = 0;
  await apply(kafka({ rollOut: false }));
  expect(provider.journal.filter(({ operation }) => operation !== 'create')).toEqual([]);
  expect(provider.journal.map(({ type }) => type)).toContain('alicloud_oss_bucket');
});
