import { DataAlicloudInstances } from '@cdktf/provider-alicloud/lib/data-alicloud-instances';
import { Precondition, TerraformLocal } from 'cdktf';
import { Construct } from 'constructs';
import { HostSpec } from '../core/model/host';
import { dataDiskId } from './former-disks';
import { Disk } from './machine';

/**
 * Looks up the current sizes of the machines' disks, since Terraform knows only the declared sizes.
 * The cloud shrinks no disk, and says so only half-way through a deploy.
 */
export class DiskSizes extends Construct {
  /** Address of a list of all disks, each with its host. */
  private readonly disks: string;

  public constructor(scope: Construct, id: string, vpcId: string, hosts: readonly HostSpec[]) {
    super(scope, id);
    const nameRegex = `^(${hosts.map(({ name }) => name).join('|')})$`;
    const found = new DataAlicloudInstances(this, 'found', { vpcId, nameRegex, enableDetails: true });
    const instances = `data.${found.terraformResourceType}.${found.friendlyUniqueId}.instances`;
    const local = new TerraformLocal(
      this,
      'disks',
      `\${flatten([for each in ${instances} : [for disk in each.disk_device_mappings : merge(disk, { host = each.name })]])}`,
    );
    this.disks = `local.${local.friendlyUniqueId}`;
  }

  /** Returns conditions that refuse a plan in which a disk of `host` would shrink. */
  public preconditions(host: string, systemDisk: Disk, dataDisk: Disk): readonly Precondition[] {
    return [
      this.rule(`system disk of ${host}`, `disk.host == "${host}" && disk.type == "system"`, systemDisk),
      this.rule(`data disk of ${host}`, `disk.disk_name == "${dataDiskId(host)}"`, dataDisk),
    ];
  }

  private rule(subject: string, which: string, { size }: Disk): Precondition {
    const present = `max(0, [for disk in ${this.disks} : disk.size if ${which}]...)`;
    return {
      condition: `\${${present} <= ${size}}`,
      errorMessage: `the ${subject} has \${${present}} GiB and cannot become smaller, got ${size}: take that back`,
    };
  }
}
