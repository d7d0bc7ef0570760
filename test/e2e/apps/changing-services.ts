import { App, TerraformStack } from 'cdktf';
import { Images, IPlatform, Peer, Port } from '../../../lib';
import {
  AlibabaCloudProvider,
  DockerInstallation,
  EcsPlatform,
  MachineImage,
  Network,
} from '../../../lib/alicloud';
import { PAGE_PORT, TWO_IMAGES, TwoServices, TwoServicesProps } from '../support/two-services';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies. */
export interface ChangingSettings extends Place, Required<Pick<TwoServicesProps, 'store'>> {
  /** The registry from which ECS machines pull the images. @default the hosts run on Docker */
  readonly registry?: { readonly endpoint: string; readonly images: Readonly<Record<string, string>> };
}

export function declare(app: App, settings: ChangingSettings): void {
  const { prefix, subnet, store, registry } = settings;
  const { stack, platform } =
    registry === undefined
      ? dockerStack(app, settings, Images.onEngine(TWO_IMAGES))
      : machines(app, subnet, registry);
  const group = new TwoServices(stack, 'two', { platform, name: `${prefix}-two`, store });
  group.connections.allowFrom(Peer.ipv4(subnet), Port.tcp(PAGE_PORT));
  addOutputs(stack, { address: group.nodes[0]?.address });
}

function machines(
  app: App,
  cidr: string,
  { endpoint, images }: NonNullable<ChangingSettings['registry']>,
): { readonly stack: TerraformStack; readonly platform: IPlatform } {
  const stack = new TerraformStack(app, 'local');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const platform = new EcsPlatform(stack, 'ecs', {
    network: new Network(stack, 'network', { cidr, zones: ['cn-hangzhou-h'] }),
    images: Images.fromRegistry(images),
    machineImage: MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    machines: { store: { instanceType: 'ecs.g8i.large', zoneSpread: 1 } },
    docker: DockerInstallation.fromDistribution(),
    engine: { insecureRegistries: [endpoint] },
    deletionProtection: false,
  });
  return { stack, platform };
}
