import { DeclaredMachine } from '../../machine/agent/machine';
import { DeclaredGroup } from '../../rollout/agent/request';
import { ProviderIdentity } from './api/credentials';
import { ImageChecks } from './images/image-checks';
import { DeclaredInstance } from './instance/instance';

/** The instance and the data disk of a host. */
export interface PlacedMachine {
  readonly instanceId: string;
  /** Serial number of the data disk; empty without a disk. */
  readonly diskSerial: string;
  /** Whether Terraform ends a subscription to delete the instance. Only the state has it. */
  readonly forceDelete?: boolean;
}

/** One host and its machine. */
export interface MachineAgentHost extends DeclaredMachine, PlacedMachine {
  readonly instance: DeclaredInstance;
  /** User data in Base64, for a new system disk. Contains secrets. Empty where system disks stay. */
  readonly userData: string;
}

/** The request of a group on ECS. */
export interface MachineAgentGroup extends DeclaredGroup<MachineAgentHost> {
  readonly region: string;
  /** Account and role that the provider block names. */
  readonly identity?: ProviderIdentity;
  /** Where a command uploads large files. @default the provider's endpoint */
  readonly ossEndpoint?: string;
  /** Id of the security group of all machines, which a command does not know. */
  readonly firewall: string;
  /** Tags by which a command searches for machines that Terraform's state does not have. */
  readonly tags: readonly (readonly [key: string, value: string])[];
  readonly imageChecks: ImageChecks;
  /** Texts of the scripts that the agent runs on machines. */
  readonly scripts: {
    readonly firstBoot: string;
    readonly update: string;
    /** Set only for a group whose data disks have snapshots. */
    readonly diskAge?: string;
  };
}
