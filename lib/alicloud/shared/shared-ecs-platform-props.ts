import { MachinePoolProps } from '../../machine/pool/pool-props';
import { EcsPlatformProps } from '../ecs-platform-props';
import { MachineOptions } from '../machine';

/** The machines of a `SharedEcsPlatform`. All are alike. */
export interface SharedMachineOptions extends Omit<MachineOptions, 'snapshots' | 'overrides' | 'ramRole'> {
  /** 1 to 9. No group can have more hosts. @default 3 */
  readonly count?: number;
}

/** Settings of a `SharedEcsPlatform`. */
export interface SharedEcsPlatformProps
  extends
    Pick<
      EcsPlatformProps,
      | 'network'
      | 'connectedNetworks'
      | 'images'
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
  /** Another `instanceType` reboots one machine at a time, as soon as all groups on it allow that. */
  readonly machines: SharedMachineOptions;
  /**
   * Names the machines `NAME-1`, `NAME-2` and so on, and begins the names of units and folders.
   * It never changes.
   * @default `<stack>-<construct id>`
   */
  readonly name?: string;
  /** Name of a key pair for SSH. Another one reboots one machine at a time. @default none */
  readonly keyPair?: string;
  /**
   * Name of the RAM role of the machines, which all their services share.
   * @default a role that only reads the images; none with a registry
   */
  readonly ramRole?: string;
  /**
   * Former machines, e.g. `prod-ecs-5`, whose data disks are deleted with them.
   * @default none: their disks stay in the cloud, and leave the state
   */
  readonly deleteDisks?: readonly string[];
}
