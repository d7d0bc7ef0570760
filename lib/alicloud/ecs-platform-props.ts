import { EngineSettings } from './boot/engine-settings';
import { IImageSource } from '../core/images';
import { OptionNames } from '../core/model/options';
import { ISecret } from '../core/model/secret';
import { DockerInstallation } from './docker-installation';
import { HttpTokens, MachineOptions } from './machine';
import { IMachineImage } from './machine-image';
import { INetwork } from './network';
import { RegistryLogin } from './user-data';
import { OPTIONS } from './options.generated';

/** Settings of an `EcsPlatform`. */
export interface EcsPlatformProps {
  readonly network: INetwork;
  /** Images of the containers, each with its registry: a machine never falls back to Docker Hub. */
  readonly images: IImageSource;
  /** @default the registry asks for no login */
  readonly registryLogin?: RegistryLogin;
  /** Image that the machines start from. A change reaches new machines only. */
  readonly machineImage: IMachineImage;
  /**
   * The machines by the name of a group or by a kind of software, e.g. `{ rabbitmq: …, proxy: … }`. A name comes before a
   * kind, and of a host with several services the first counts whose kind has an entry. Every host needs one. Where hosts of
   * a group have different ones, `zoneSpread` is that of the first.
   */
  readonly machines: Readonly<Record<string, MachineOptions>>;
  /** @default Docker CE from Alibaba Cloud's mirror inside the VPC */
  readonly docker?: DockerInstallation;
  /** @default log files of 10 MiB, five a container */
  readonly engine?: EngineSettings;
  /** Name of a key pair for SSH; not together with `password`. A change reboots: see `mayStop`. @default none */
  readonly keyPair?: string;
  /** Password of root, which ends up in the state; not together with `keyPair`. A change stops: see `mayStop`. @default none */
  readonly password?: ISecret;
  /** Name of the RAM role of the machines, which secrets of KMS and OOS need. @default none */
  readonly ramRole?: string;
  /**
   * The cloud refuses to delete machines, and Terraform to delete disks of data. Turn it off and apply before you destroy.
   * @default true
   */
  readonly deletionProtection?: boolean;
  /**
   * Names of hosts, e.g. `prod-rabbitmq-5`, whose data disks are deleted with their machines when the group becomes smaller. Others are
   * kept by the cloud, and Terraform knows them no more. Takes Terraform 1.7, or OpenTofu 1.10.
   * @default none
   */
  readonly deleteDisks?: readonly string[];
  /**
   * Whether another `machineImage` is for machines that run as well: one after the other gets a new system disk, and keeps its data.
   * @default false: it reaches new machines only
   */
  readonly renewSystemDisks?: boolean;
  /**
   * Names the updates that the systems have, e.g. `2026-12`. Another name has each machine, one after the other, install those that there
   * are by then, and boot.
   * @default nothing is installed
   */
  readonly systemUpdates?: string;
  /**
   * Name of the one host, e.g. `prod-rabbitmq-1`, whose machine this deploy may stop and start, or reboot, for what no
   * running machine takes: another instance type, key pair, password or address. For machines that no roll-out reaches, which
   * changes them one after the other.
   * @default none: without `rollOut`, such changes reach new machines only
   */
  readonly mayStop?: string;
  /**
   * `optional` lets an image with an older cloud-init read its user data, and every program on the machine read it as well.
   * A change takes effect at once and stops nothing.
   * @default 'required'
   */
  readonly httpTokens?: HttpTokens;
  /**
   * Whether a deploy brings changes to the machines that run, host by host, and ends when all serve. It reaches them through Cloud
   * Assistant, whose agent every public image has: turn it off for images without it. Changes then reach new machines only.
   * @default true
   */
  readonly rollOut?: boolean;
  /** On every resource that takes tags, besides the stack's name. @default none */
  readonly tags?: Readonly<Record<string, string>>;
}

/** All of them, to find misspelt ones. */
export const ECS_PLATFORM_PROPS: OptionNames<EcsPlatformProps> = OPTIONS.EcsPlatformProps;
