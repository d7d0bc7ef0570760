import { OssBucket } from '@cdktf/provider-alicloud/lib/oss-bucket';
import { App, TerraformStack } from 'cdktf';
import { Backup, Peer, Port, ValkeyReplication } from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { addOutputs, Place } from './stack';

/** Settings of the app `saved-machines`. */
export interface SavedMachinesSettings extends Place {
  /** URL of the service that stands in for OSS. */
  readonly endpoint: string;
}

/** Declares Valkey on ECS machines, with disk snapshots and with backups that use the machines' RAM role. */
export function declare(app: App, { subnet, endpoint }: SavedMachinesSettings): void {
  const stack = new TerraformStack(app, 'local');
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const platform = new alicloud.EcsPlatform(stack, 'ecs', {
    network: new alicloud.Network(stack, 'network', { cidr: subnet, zones: ['cn-hangzhou-h'] }),
    machineImage: alicloud.MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    docker: alicloud.DockerInstallation.fromDistribution(),
    deletionProtection: false,
    machines: { valkey: { instanceType: 'ecs.g8i.large', zoneSpread: 1, snapshots: { keepDays: 3 } } },
  });
  // The machines share the CPU, so a primary may stall without having failed.
  const valkey = new ValkeyReplication(stack, 'cache', { platform, downAfterMilliseconds: 10_000 });
  valkey.connections.allowFrom(Peer.ipv4(subnet), Port.tcp(valkey.port));
  const bucket = new OssBucket(stack, 'bucket', { bucket: 'backups' });
  new Backup(stack, 'backup', { of: [valkey], to: Backup.oss(bucket, { endpoint, prefix: 'prod' }) });
  addOutputs(stack, {
    addresses: valkey.nodes.map(({ address }) => address),
    password: valkey.addUser('app').password.value,
  });
}
