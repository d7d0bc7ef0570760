import { TerraformResource, TerraformResourceLifecycle } from 'cdktf';
import { Construct } from 'constructs';
import { HostAlias } from '../../core/model/hosts/host';
import { Assertion, TerraformCheck } from '../../core/terraform/blocks/terraform-check';
import { terraformText } from '../../core/terraform/expressions/text';
import { UNFINISHED_TAG } from '../agent/instance/unfinished';
import { EcsSettings } from '../ecs-platform-props';
import { RolledMachine } from '../machine-roll-out';
import { ResourceArguments } from '../overrides/overrides';
import { undeclaredRenewal } from './machine-payment';

/** Arguments for the first boot only. A change stops the machine, and a new image wipes its system disk. */
const FIRST_BOOT_ARGUMENTS = ['image_id', 'user_data'];

/** Arguments whose change makes the provider stop or force-reboot all machines; see `alicloud_instance`. */
const ARGUMENTS_THAT_STOP = [
  'host_name',
  'instance_type',
  'key_name',
  'password',
  'private_ip',
  'vswitch_id',
];

/** Applies only when the provider stops a machine. A running one reports another value. */
const STOPPED_MODE = 'stopped_mode';

/** Rendered arguments whose change makes the provider replace a machine. */
const ARGUMENTS_THAT_REPLACE = ['system_disk_category', 'system_disk_encrypted', 'system_disk_kms_key_id'];

/** Arguments of overrides whose removal would make the provider replace or stop a machine. */
const OVERRIDDEN = [
  'dedicated_host_id',
  'enable_high_density_mode',
  'hpc_cluster_id',
  'system_disk_encrypt_algorithm',
  'system_disk_storage_cluster_id',
];

/** Arguments that are left to the console unless overrides declare them. The provider would remove them. */
const MAINTENANCE = ['maintenance_notify', 'maintenance_time'];

/** The tag that a roll-out sets until it has succeeded. */
const MARK = `tags["${UNFINISHED_TAG}"]`;

/** Arguments whose change makes the provider replace a disk, and lose its data. */
export const REPLACING_DISK = [
  'encrypted',
  'kms_key_id',
  'snapshot_id',
  'storage_set_id',
  'storage_set_partition_number',
  'zone_id',
];

/**
 * Returns a lifecycle under which no change stops, reboots or replaces a machine by itself.
 * The plan rejects a new address or zone, since other hosts have both in their files.
 */
export function machineLifecycle(
  { name, address }: HostAlias,
  zone: string,
  platform: EcsSettings,
  overrides: ResourceArguments,
): TerraformResourceLifecycle {
  const mayStop = platform.mayStop === name;
  const fix =
    'revert the change that moves it (network, zones, their order, zoneSpread, addresses, addressBlock, or a group inserted before it; in YAML also cidr, vswitches or slot), ' +
    'or deploy another stack';
  const place = `machine ${name} is in zone \${self.availability_zone} and cannot move to ${zone}: ${fix}`;
  const addressed = `machine ${name} keeps address \${self.private_ip} and cannot change to ${address}: ${fix}`;
  return {
    ignoreChanges: [
      ...FIRST_BOOT_ARGUMENTS,
      ...ARGUMENTS_THAT_REPLACE,
      ...OVERRIDDEN,
      ...undeclaredRenewal(overrides),
      ...MAINTENANCE.filter((argument) => overrides[argument] === undefined),
      ...(mayStop ? [] : [...ARGUMENTS_THAT_STOP, STOPPED_MODE]),
      // A roll-out starts a stopped machine itself, and waits until it is healthy.
      ...(platform.rollOut === false ? [] : ['status', MARK]),
    ],
    postcondition: [
      equal('self.availability_zone', zone, place),
      ...(mayStop ? [] : [equal('self.private_ip', address, addressed)]),
    ],
  };
}

/** Rejects a plan that replaces a machine with one in another zone than its data disk. */
export function requireDiskZone({ name }: HostAlias, disk: TerraformResource, zone: string): Assertion {
  const present = `${disk.terraformResourceType}.${disk.friendlyUniqueId}.zone_id`;
  return equal(
    present,
    zone,
    `the data disk of ${name} is in zone \${${present}}, so its machine cannot move to ${zone}: revert the change of zones`,
  );
}

/** Warns in each plan and deploy of machines whose type or key pair is not yet as declared. */
export function warnOfPendingChanges(scope: Construct, id: string, machines: readonly RolledMachine[]): void {
  const rules = machines.flatMap(({ host, instance, instanceTraits: { type, keyPair } }) => {
    const address = `${instance.terraformResourceType}.${instance.friendlyUniqueId}`;
    const fix = `this stops it, so deploy with mayStop: ${host}, and wait until all hosts are healthy before the next one`;
    const assertChangeApplied = (attribute: string, value: string, change: string): Assertion =>
      equal(
        `${address}.${attribute}`,
        value,
        `machine ${host} still has to ${change} ${terraformText(value)}: ${fix}`,
      );
    return [
      assertChangeApplied('instance_type', type, 'change to instance type'),
      ...(keyPair === undefined ? [] : [assertChangeApplied('key_name', keyPair, 'change to key pair')]),
    ];
  });
  new TerraformCheck(scope, id, rules);
}

function equal(attribute: string, value: string, errorMessage: string): Assertion {
  return {
    condition: `\${${attribute} == ${JSON.stringify(terraformText(value))}}`,
    errorMessage,
  };
}
