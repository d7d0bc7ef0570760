import { ISecurityGroup } from '../../core/connections/connections';
import { omitUndefined } from '../../core/model/options/options';
import { DeclaredInstance } from '../agent/instance/instance';
import { EcsSettings } from '../ecs-platform-props';
import { IVswitch } from '../network/network-interfaces';
import { Overrides } from '../overrides/overrides';
import { Disk, SnapshotOptions } from './machine';

/** The machine that a host runs on. */
export interface InstanceSpec {
  readonly instanceType: string;
  readonly imageId: string;
  readonly vswitch: IVswitch;
  readonly systemDisk: Disk;
  readonly dataDisk: Disk;
  readonly snapshots: SnapshotOptions | undefined;
  /** Whether the cloud places it on different hardware from the others of its group. */
  readonly deploymentSet: boolean;
  /** Groups that it is in, besides the firewall of its group. */
  readonly securityGroups: readonly ISecurityGroup[];
  readonly overrides: Overrides<string>;
}

/** Returns the properties that a roll-out changes, one machine at a time. */
export function traitsOf(
  { instanceType, imageId, systemDisk }: InstanceSpec,
  { keyPair, renewSystemDisks = false }: EcsSettings,
): DeclaredInstance {
  const { size: sizeGiB, encrypted, kmsKeyId } = systemDisk;
  const image = { id: imageId, sizeGiB, encrypted, ...omitUndefined({ kmsKeyId }) };
  return { type: instanceType, ...omitUndefined({ keyPair }), ...(renewSystemDisks ? { image } : {}) };
}
