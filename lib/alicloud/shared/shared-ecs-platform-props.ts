import { MachinePoolProps } from '../../machine/pool/pool-props';
import { EcsPlatformProps } from '../ecs-platform-props';
import { MachineOptions } from '../instance/machine';

/** The machines of a `SharedEcsPlatform`. All are identical. */
export interface SharedMachineOptions extends Omit<MachineOptions, 'snapshots' | 'overrides' | 'ramRole'> {
  /**
   * 1 to 9. No group can have more hosts. Lowering it deletes the last machines after their hosts have left,
   * and is rejected while `deletionProtection` is on.
   * @default 3
   */
  readonly count?: number;
}

/** Settings of a `SharedEcsPlatform`. */
export interface SharedEcsPlatformProps
  extends
    Pick<
      EcsPlatformProps,
      | 'network'
      | 'addressBlock'
      | 'connectedNetworks'
      | 'images'
      | 'imageUpdates'
      | 'imageSource'
      | 'registry'
      | 'imageBucket'
      | 'mirrors'
      | 'registryLogin'
      | 'machineImage'
      | 'docker'
      | 'engine'
      | 'deletionProtection'
      | 'httpTokens'
      | 'ramPolicies'
      | 'tags'
    >,
    Pick<MachinePoolProps, 'systemUpdates' | 'sidecarPorts'> {
  /**
   * A new `instanceType` reboots one machine at a time after the roll-outs, when all groups on it allow that.
   * So does a new `keyPair` or `engine`. Deploy such a change before the hosts or images that need it.
   */
  readonly machines: SharedMachineOptions;
  /**
   * Names the machines `NAME-1`, `NAME-2` and so on, and prefixes the names of units and folders. It cannot
   * be changed.
   * @default `<stack>-<construct path>`
   */
  readonly name?: string;
  /** Name of a key pair for SSH. A change reboots one machine at a time. @default none */
  readonly keyPair?: string;
  /**
   * Name of the RAM role of the machines, which all their services share.
   * @default a role that only reads the images; none with a registry
   */
  readonly ramRole?: string;
  /**
   * Removed machines, e.g. `prod-ecs-5`, whose data disks are deleted with them.
   * @default none: their disks stay in the cloud, and are dropped from the state
   */
  readonly deleteDisks?: readonly string[];
}
