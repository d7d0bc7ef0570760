import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { Peer, Port } from '../../../lib';
import {
  AlibabaCloudProvider,
  DockerInstallation,
  EcsPlatform,
  MachineImage,
  Network,
} from '../../../lib/alicloud';
import { ValkeyReplication, ValkeyVersion } from '../../../lib/valkey';

/** Settings of the app `image-bucket`. */
export interface ImageBucketSettings {
  readonly cidr: string;
  readonly version: 'V8_1' | 'V9_1';
}

/** Declares Valkey on ECS machines, without any image settings. */
export function declare(app: App, { cidr, version }: ImageBucketSettings): void {
  const stack = new TerraformStack(app, 'local');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const platform = new EcsPlatform(stack, 'ecs', {
    network: new Network(stack, 'network', { cidr, zones: ['cn-hangzhou-h'] }),
    machineImage: MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    machines: { valkey: { instanceType: 'ecs.g8i.large', zoneSpread: 1 } },
    docker: DockerInstallation.fromDistribution(),
    deletionProtection: false,
  });
  const valkey = new ValkeyReplication(stack, 'valkey', {
    platform,
    version: ValkeyVersion[version],
    // The machines share the CPU, so a primary may stall without having failed.
    downAfterMilliseconds: 10_000,
  });
  valkey.connections.allowFrom(Peer.ipv4(cidr), Port.tcp(valkey.port));
  const user = valkey.addUser('app');
  new TerraformOutput(stack, 'password', { value: user.password.value, sensitive: true });
}
