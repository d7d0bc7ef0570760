import { App, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { TerraformData } from '../../../lib/core/terraform/blocks/terraform-data';
import { addOutputs, Place, ServersPlace } from './stack';

/** Settings of the app `moved`, which has the stacks `local` and `brokers`. */
export interface MovedSettings extends Place {
  readonly platform: 'docker' | 'ecs' | 'shared-ecs' | ServersPlace;
  /** Whether the ECS machines have deletion protection. */
  readonly isProtected: boolean;
  /** Where the platform and its cluster are declared. @default directly in `local` */
  readonly movedTo?: 'wrapper' | 'stack';
  /** The construct ids that `recordMoves` lists. @default none */
  readonly recorded?: readonly string[];
}

const ZONES = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
const MACHINE = { instanceType: 'ecs.g8i.large' };

export function declare(app: App, settings: MovedSettings): void {
  const { prefix, subnet, movedTo, recorded = [] } = settings;
  const base = new TerraformStack(app, 'local');
  new TerraformData(base, 'own', { input: 'stays' });
  const stack = movedTo === 'stack' ? new TerraformStack(app, 'brokers') : base;
  const moves = recorded.map((id) => ({ from: id, to: movedTo === 'wrapper' ? `messaging/${id}` : id }));
  brokers.recordMoves(stack, moves, { fromStack: 'local' });
  const scope = movedTo === 'wrapper' ? new Construct(stack, 'messaging') : stack;
  const cache = new brokers.ValkeyReplication(scope, 'cache', {
    platform: createPlatform(base, scope, settings),
    name: `${prefix}-cache`,
    memoryMiB: 128,
    downAfterMilliseconds: 10_000,
    readyTimeoutSeconds: 240,
  });
  cache.connections.allowDefaultPortFrom(brokers.Peer.ipv4(subnet));
  addOutputs(stack, {
    password: cache.addUser('app', { commands: ['+@all'] }).password.value,
    addresses: cache.nodes.map(({ address }) => address),
  });
}

/** The network always stays in `base`. */
function createPlatform(base: TerraformStack, scope: Construct, settings: MovedSettings): brokers.IPlatform {
  const { platform, prefix, subnet } = settings;
  if (typeof platform === 'object') return new brokers.SshPlatform(scope, 'hosts', platform);
  if (platform === 'docker')
    return new brokers.DockerPlatform(scope, 'hosts', {
      subnet,
      networkName: `${prefix}-network`,
      removalPolicy: 'delete',
    });
  for (const stack of new Set([base, TerraformStack.of(scope)]))
    new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const common = {
    network: new alicloud.Network(base, 'network', { cidr: subnet, zones: ZONES }),
    machineImage: alicloud.MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    docker: alicloud.DockerInstallation.fromDistribution(),
    deletionProtection: settings.isProtected,
  };
  return platform === 'ecs'
    ? new alicloud.EcsPlatform(scope, 'hosts', { ...common, machines: { valkey: MACHINE } })
    : new alicloud.SharedEcsPlatform(scope, 'hosts', { ...common, machines: MACHINE });
}
