import { App, TerraformStack } from 'cdktf';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ValkeyReplication } from '../../lib';
import { AlibabaCloudProvider, MachineImage, Network, SharedEcsPlatform } from '../../lib/alicloud';
import { importBlocks } from '../../lib/command/state/import-blocks';
import { parseSettings } from '../../lib/environments/settings/settings';
import { resourcesIn } from '../../lib/rollout/stack/stack-resources';
import { startAlicloudProvider } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { prodFile } from '../stacks/prod-file';
import { resourcesAlone } from './support/resources-alone';
import { TerraformFolder } from './support/terraform';

interface State {
  readonly resources: readonly {
    readonly mode: string;
    readonly type: string;
    readonly name: string;
    readonly instances: readonly { readonly attributes: { readonly id: string } }[];
  }[];
}

/** Fills in the ids that somebody would look up in the console. */
function filledIn(blocks: string, { resources }: State): string {
  return blocks.replace(/adopted_(\S+) = "FILL IN.*/g, (_, local: string) => {
    const found = resources.find(({ type, name }) => `${type}_${name}` === `alicloud_${local}`);
    return `adopted_${local} = "${found?.instances[0]?.attributes.id}"`;
  });
}

const backup = { to: { kind: 'oss', bucket: 'backups' }, snapshots: {} };

function environment(settings: object): TerraformStack {
  return new ProdStack(new App(), 'prod', parseSettings('test', settings));
}

function sharedMachines(): TerraformStack {
  const stack = new TerraformStack(new App(), 'prod');
  new AlibabaCloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  const platform = new SharedEcsPlatform(stack, 'ecs', {
    network: new Network(stack, 'network', { cidr: '10.0.0.0/16', zones }),
    machineImage: MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
    machines: { instanceType: 'ecs.g8i.xlarge' },
    deletionProtection: false,
  });
  new ValkeyReplication(stack, 'cache', { platform });
  return stack;
}

const STACKS: Readonly<Record<string, () => TerraformStack>> = {
  'a classic load balancer and monitoring': () => environment(prodFile({}, { backup, monitoring: {} })),
  'a pair': () => environment(prodFile({ frontEnd: 'haproxy-keepalived' }, { backup })),
  'a network load balancer whose firewall has the name of its cluster, NAT and DNS': () =>
    environment({
      ...prodFile(),
      natGateway: true,
      dnsZone: 'mq.internal',
      clusters: { orders: { product: 'rabbitmq', slot: 1, frontEnd: 'nlb' } },
    }),
  'shared machines without protection': sharedMachines,
};

/** Deploys a stack, loses its state, and imports its resources into the state of `declared`. */
async function adopt(
  deployed: TerraformStack,
  declared: TerraformStack,
): Promise<Record<'disturbing' | 'lost' | 'found', readonly string[]>> {
  const [provider, folder] = [await startAlicloudProvider(), new TerraformFolder()];
  onTestFinished(() => {
    folder.remove();
    provider.stop();
  });
  folder.write(resourcesAlone(deployed));
  const apply = async (): Promise<void> => {
    const { code, output } = await folder.apply(provider.environment);
    expect(code, output.slice(-4000)).toBe(0);
  };
  await apply();
  const state = JSON.parse(folder.state()) as State;
  const path = (name: string): string => join(folder.directory, name);
  rmSync(path('terraform.tfstate'));
  folder.write(resourcesAlone(declared));
  renameSync(path('main.tf.json'), path('cdk.tf.json'));
  writeFileSync(path('imports.tf'), filledIn(importBlocks(resourcesIn(folder.directory)), state));
  provider.journal.length = 0;
  await apply();
  // Updates are harmless here: they only store arguments in the state that the provider does not read back.
  const disturbing = provider.journal.filter(
    ({ operation, interruption }) => operation !== 'update' || interruption !== undefined,
  );
  return {
    disturbing: disturbing.map(({ operation, type }) => `${operation} ${type}`),
    lost: idsIn(state),
    found: idsIn(JSON.parse(folder.state()) as State),
  };
}

describe('the import blocks of a lost state', () => {
  it.each(Object.entries(STACKS))('find all resources of %s, and disturb none', async (_name, stackOf) => {
    const { disturbing, lost, found } = await adopt(stackOf(), stackOf());
    expect(disturbing).toEqual([]);
    expect(found).toEqual(lost);
  });
});

it('imports a NAT gateway that has no vSwitch of its own, as in earlier releases', async () => {
  const settings = prodFile({}, { natGateway: true });
  const { disturbing } = await adopt(environment({ ...settings, natVswitch: false }), environment(settings));
  expect(disturbing).toEqual(['create alicloud_vswitch']);
});

function idsIn({ resources }: State): readonly string[] {
  return resources
    .filter(({ mode, type }) => mode === 'managed' && type.startsWith('alicloud_'))
    .map(({ name, instances }) => `${name} ${instances[0]?.attributes.id}`);
}
