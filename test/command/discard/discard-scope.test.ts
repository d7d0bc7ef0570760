import { App, TerraformOutput, TerraformResource, TerraformStack, Testing } from 'cdktf';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { Secret } from '../../../lib';
import { listOwnResources } from '../../../lib/alicloud/account/own-resources';
import { assertMachinesUnused } from '../../../lib/command/discard/discard-checks';
import { chooseScope, DiscardScope } from '../../../lib/command/discard/discard-scope';
import { findIndependentUses } from '../../../lib/command/discard/discard-users';
import { assertOnlyRemoves } from '../../../lib/command/discard/partial-destroy';
import { StackConfiguration } from '../../../lib/command/project/stack-configuration';
import { addressOf, StateResource } from '../../../lib/core/terraform/cli/state-file';
import { ConfigurationFile } from '../../../lib/core/terraform/expressions/references';
import { parseSettings } from '../../../lib/environments/settings/settings';
import { ProdStack } from '../../../stacks/prod';
import { ROOT } from '../../docs/repository';

const FILE = parse(readFileSync(join(ROOT, 'environments/prod.yaml'), 'utf8')) as {
  readonly clusters: { readonly rabbitmq: object };
};

function createStack(changes: object = {}): TerraformStack {
  return new ProdStack(
    new App(),
    'prod',
    parseSettings('test', { ...FILE, natGateway: true, dnsZone: 'mq.internal', ...changes }),
  );
}

function synthesise(stack: TerraformStack): StackConfiguration {
  return new StackConfiguration(
    JSON.parse(Testing.synth(stack, true)) as ConfigurationFile,
    listOwnResources(stack),
  );
}

/** Decides for a state that has all resources of `stack`. The id of each is its address. */
function decide(stack: TerraformStack, ...more: readonly StateResource[]): DiscardScope {
  const configuration = synthesise(stack);
  const state = Object.entries(configuration.file.resource ?? {}).flatMap(([type, blocks = {}]) =>
    Object.entries(blocks).map(([name, block]) => {
      const keys =
        name === 'deletionProtection' ? String(block?.['for_each']).match(/[\w/-]+ \([a-z ]+\)/g) : null;
      const instances = (keys ?? [0]).map((key) => ({
        index_key: key,
        attributes: { id: `${type}.${name}` },
      }));
      return { mode: 'managed', type, name, instances };
    }),
  );
  return chooseScope({ configuration, state: [...state, ...more], used: new Map() });
}

function findFirst(stack: TerraformStack, kind: string): TerraformResource {
  const all = stack.node.findAll().filter((each) => each instanceof TerraformResource);
  return all.find((each) => each.terraformResourceType === `alicloud_${kind}`) ?? expect.unreachable();
}

/** Declares a resource of the user that refers to one of ours, with the same type and in its scope. */
function decideWithUserOf(kind: string): DiscardScope {
  const stack = createStack();
  const used = findFirst(stack, kind);
  new TerraformResource(used, 'mine', { terraformResourceType: used.terraformResourceType }).addOverride(
    'description',
    used.getStringAttribute('id'),
  );
  return decide(stack);
}

function kindsIn({ needed }: DiscardScope): string {
  return [...new Set([...needed.keys()].map(({ type }) => type.replace('alicloud_', '')))].sort().join(' ');
}

const NETWORK = 'eip_address eip_association nat_gateway snat_entry vpc vswitch';

it.each(['slb', 'nlb', 'haproxy-keepalived'])(
  'discard leaves nothing of an environment with %s',
  (frontEnd) => {
    const backup = { to: { kind: 'oss', bucket: 'backups' }, snapshots: {} };
    const clusters = { rabbitmq: { ...FILE.clusters.rabbitmq, frontEnd } };
    const { foreign, needed } = decide(createStack({ clusters, backup, monitoring: {} }));
    expect([...foreign, ...needed.keys()].map(addressOf)).toEqual([]);
  },
);

it("keeps the whole network for the user's resource in one vSwitch", () => {
  const scope = decideWithUserOf('vswitch');
  expect(scope.foreign.map(({ name }) => name)).toEqual([expect.stringContaining('mine')]);
  expect(kindsIn(scope)).toBe(NETWORK);
});

it.each([
  ['pvtz_zone', 'pvtz_zone_attachment', 'pvtz_zone_record'],
  ['oss_bucket', 'oss_bucket', 'instance'],
  ['slb_load_balancer', 'slb_listener', 'slb_server_group_server_attachment'],
])('keeps a %s in use with its %s, but no %s', (used, kept, removed) => {
  const kinds = kindsIn(decideWithUserOf(used)).split(' ');
  expect(kinds).toContain(kept);
  expect(kinds).not.toContain(removed);
});

it('keeps the record of the format while a resource of the library stays', () => {
  const listRemoved = ({ removed }: DiscardScope): readonly string[] => removed.map(({ name }) => name);
  expect(listRemoved(decideWithUserOf('vswitch'))).not.toContain('deploymentFormat');
  expect(listRemoved(decide(createStack()))).toContain('deploymentFormat');
});

it('keeps the protection of a load balancer that stays', () => {
  const guard = decideWithUserOf('slb_load_balancer').removed.find(
    ({ name }) => name === 'deletionProtection',
  );
  expect(guard?.instances.map(({ index_key: key }) => key)).toEqual(
    Array(3).fill(expect.stringContaining('(machine)')),
  );
});

it('keeps what a resource that is no longer in the code depends on, or has the id of', () => {
  const stack = createStack();
  const vpc = `alicloud_vpc.${findFirst(stack, 'vpc').friendlyUniqueId}`;
  for (const instance of [
    { attributes: { id: 'x' }, dependencies: [vpc] },
    { attributes: { id: 'x', vpc } },
  ]) {
    const old = { mode: 'managed', type: 'alicloud_instance', name: 'old', instances: [instance] };
    expect(kindsIn(decide(stack, old))).toBe(NETWORK);
  }
});

it("stops if the user's resource depends on a machine", () => {
  expect(() => {
    assertMachinesUnused(decideWithUserOf('instance').needed);
  }).toThrow(/mine\S* depends on the machines/);
});

it('keeps a generated secret that only an output has', () => {
  const stack = createStack();
  new TerraformOutput(stack, 'token-output', {
    value: Secret.generate(stack, 'token').value,
    sensitive: true,
  });
  expect(findIndependentUses(synthesise(stack), []).filter(([, user]) => user === 'an output')).toEqual([
    ['terraform_data.token', 'an output'],
  ]);
});

it('rejects a plan that destroys more than the list', () => {
  const vpc = { mode: 'managed', type: 'alicloud_vpc', name: 'a' };
  const listed = { ...vpc, address: 'alicloud_vpc.a', change: { actions: ['delete'] } };
  const other = { ...listed, address: 'module.m.alicloud_vpc.a', module_address: 'module.m' };
  expect(() => {
    assertOnlyRemoves({ resource_changes: [listed, other] }, [{ ...vpc, instances: [{ attributes: {} }] }]);
  }).toThrow('also destroy module.m.alicloud_vpc.a, so nothing');
});
