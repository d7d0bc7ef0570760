import { Instance } from '@cdktf/provider-alicloud/lib/instance';
import { TerraformResourceLifecycle } from 'cdktf';
import { Construct } from 'constructs';
import { UNFINISHED_TAG } from './agent/unfinished';
import { Assertion, TerraformCheck } from '../core/terraform/terraform-check';
import { terraformText } from '../core/terraform/text';

/** Arguments for the first boot only. A change stops the machine, and a new image wipes its system disk. */
const OF_FIRST_BOOT = ['image_id', 'user_data'];

/** Arguments whose change makes the provider stop or force-reboot all machines; see `alicloud_instance`. */
const STOPPING = ['host_name', 'instance_type', 'key_name', 'password', 'private_ip', 'vswitch_id'];

/** Rendered arguments whose change makes the provider replace a machine. */
const REPLACING = ['system_disk_category', 'system_disk_encrypted', 'system_disk_kms_key_id'];

/** The tag that a roll-out sets until it has succeeded. */
const MARK = `tags["${UNFINISHED_TAG}"]`;

/** Arguments whose change makes the provider replace a disk, and lose its data. */
export const REPLACING_DISK = ['encrypted', 'kms_key_id', 'snapshot_id', 'zone_id'];

/** A machine as it is declared. */
export interface DeclaredMachine {
  readonly name: string;
  readonly instanceType: string;
  readonly keyPair?: string;
  readonly address: string;
  readonly zone: string;
  /** Whether a change may stop it. */
  readonly mayStop: boolean;
  /** Whether a roll-out reaches the machine, starts it if it is stopped, and waits until it serves. */
  readonly rolledOut: boolean;
}

/**
 * Returns a lifecycle under which no change stops, reboots or replaces a machine by itself.
 * The plan refuses a new address or zone, since other hosts have both in their files.
 */
export function machineLifecycle(machine: DeclaredMachine): TerraformResourceLifecycle {
  const { name, address, zone, mayStop, rolledOut } = machine;
  const way =
    'take back what gives it another one (the network, zones, their order or zoneSpread, addresses, a group above), or ' +
    'deploy another stack';
  const place = `machine ${name} stays in zone \${self.availability_zone} and cannot be in ${zone}: ${way}`;
  const addressed = `machine ${name} keeps address \${self.private_ip} and cannot have ${address}: ${way}`;
  return {
    ignoreChanges: [
      ...OF_FIRST_BOOT,
      ...REPLACING,
      ...(mayStop ? [] : STOPPING),
      ...(rolledOut ? ['status', MARK] : []),
    ],
    postcondition: [
      equal('self.availability_zone', zone, place),
      ...(mayStop ? [] : [equal('self.private_ip', address, addressed)]),
    ],
  };
}

/** Warns in each plan and deploy of machines whose type or key pair is not yet as declared. */
export function warnOfPendingChanges(
  scope: Construct,
  id: string,
  machines: readonly { readonly declared: DeclaredMachine; readonly instance: Instance }[],
): void {
  const rules = machines.flatMap(({ declared: { name, instanceType, keyPair }, instance }) => {
    const address = `${instance.terraformResourceType}.${instance.friendlyUniqueId}`;
    const way = `this stops it, so deploy with mayStop: ${name}, and wait until all machines serve before the next`;
    return [
      equal(
        `${address}.instance_type`,
        instanceType,
        `machine ${name} is yet to become an ${terraformText(instanceType)}: ${way}`,
      ),
      ...(keyPair === undefined
        ? []
        : [
            equal(
              `${address}.key_name`,
              keyPair,
              `machine ${name} is yet to get key pair ${terraformText(keyPair)}: ${way}`,
            ),
          ]),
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
