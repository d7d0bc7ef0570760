import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { engineImages } from '../../../scripts/engine-images';
import { Place, ServersPlace } from './stack';

/** Settings of the app `declare-in`. */
export interface DeclareInSettings extends Place {
  readonly image: string;
  /** Whether the applications have moved from the cluster's stack to their own. @default false */
  readonly isMoved?: boolean;
  readonly platform: ServersPlace | { readonly registry: string; readonly isShared: boolean };
}

/** Declares one broker on a machine, and two stacks with an application each. */
export function declare(app: App, settings: DeclareInSettings): void {
  const stack = new TerraformStack(app, 'local');
  const cluster = new brokers.RabbitMqCluster(stack, 'orders', {
    platform: createPlatform(stack, settings),
    version: brokers.RabbitMqVersion.of(engineImages().rabbitmqVersion),
    hosts: 1,
    diskFreeLimit: { absoluteMiB: 100 },
  });
  cluster.declareIn(stack).addQueue('jobs');
  for (const name of ['billing', 'shipping']) {
    const owner = settings.isMoved === true ? cluster.declareIn(new TerraformStack(app, name)) : cluster;
    owner.addApplication(name);
  }
}

function createPlatform(
  stack: TerraformStack,
  { subnet, image, platform }: DeclareInSettings,
): brokers.IPlatform {
  if ('machines' in platform)
    return new brokers.SshPlatform(stack, 'servers', {
      ...platform,
      images: brokers.Images.onEngine({ rabbitmq: image }),
    });
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const machine = { instanceType: 'ecs.g8i.large' };
  const common = {
    network: new alicloud.Network(stack, 'network', { cidr: subnet, zones: ['cn-hangzhou-h'] }),
    machineImage: alicloud.MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    docker: alicloud.DockerInstallation.fromDistribution(),
    images: brokers.Images.fromRegistry({ rabbitmq: image }),
    engine: { insecureRegistries: [platform.registry] },
    deletionProtection: false,
  };
  return platform.isShared
    ? new alicloud.SharedEcsPlatform(stack, 'ecs', { ...common, machines: { ...machine, count: 1 } })
    : new alicloud.EcsPlatform(stack, 'ecs', { ...common, machines: { rabbitmq: machine } });
}
