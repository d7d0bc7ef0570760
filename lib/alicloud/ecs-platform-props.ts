import { EngineSettings } from '../machine/boot/engine-settings';
import { IImageSource } from '../core/images';
import { ISecret } from '../core/model/secret';
import { MirrorChoice } from '../images/mirrors';
import { DockerInstallation } from './docker-installation';
import { HttpTokens, MachineOptions, MachineResourceType } from './machine';
import { IMachineImage } from './machine-image';
import { INetwork } from './network';
import { Overrides } from './overrides/overrides';

/** A registry that asks for a login. */
export interface RegistryLogin {
  /** Host of the registry, e.g. `acme-registry-vpc.cn-hangzhou.cr.aliyuncs.com`. */
  readonly server: string;
  readonly username: string;
  readonly password: ISecret;
}

/** The OSS bucket for the package's images. */
export interface ExistingImageBucket {
  /** A bucket that exists already. Its archives stay after a destroy. @default the stack creates one */
  readonly name?: string;
  /**
   * Region of the bucket with `name`. Machines reach another region through the internet, by a NAT gateway.
   * @default the machines'
   */
  readonly region?: string;
  /**
   * Where the deploy uploads: an endpoint of OSS, or a domain that is bound to the bucket.
   * Machines in the bucket's region always use the internal endpoint.
   * @default the variable `ALIBABA_CLOUD_ENDPOINT_OSS`, or else the region's public endpoint
   */
  readonly endpoint?: string;
}

/** Settings of an `EcsPlatform`. */
export interface EcsPlatformProps {
  readonly network: INetwork;
  /**
   * Networks that something outside this app connects with `network`, e.g. a Cloud Enterprise Network.
   * A `Monitoring` on this platform may watch their clusters. Nothing is made for them.
   * @default only those of a `NetworkPeering`
   */
  readonly connectedNetworks?: readonly INetwork[];
  /**
   * Images of your own, each with its registry: a machine never falls back to Docker Hub.
   * @default the deploy builds the images of this package, and hands them over through an OSS bucket
   */
  readonly images?: IImageSource;
  /**
   * Makes machines pull the package's images from this registry and namespace, instead of a bucket.
   * `cdktf-brokers images --push REGISTRY` puts them there. Excludes `images`.
   * @default none
   */
  readonly registry?: string;
  /**
   * The bucket for the package's images. Excludes `images` and `registry`, except with `rollOut: false`.
   * It then holds the scripts that do not fit into user data.
   * @default a private bucket that comes and goes with the stack
   */
  readonly imageBucket?: ExistingImageBucket;
  /** Where the package's images are downloaded from: `'china'`, or addresses. @default the makers' own */
  readonly mirrors?: MirrorChoice;
  /** @default the registry asks for no login */
  readonly registryLogin?: RegistryLogin;
  /** Image that the machines start from. A change reaches new machines only. */
  readonly machineImage: IMachineImage;
  /**
   * The machines by the name of a group or by a kind of software, e.g. `{ rabbitmq: …, proxy: … }`. Every
   * host needs an entry. A name wins over a kind. A host with several services takes the first kind that has
   * an entry. If the hosts of a group have different entries, the first host's `zoneSpread` counts.
   */
  readonly machines: Readonly<Record<string, MachineOptions>>;
  /** @default Docker CE from Alibaba Cloud's mirror inside the VPC */
  readonly docker?: DockerInstallation;
  /** @default log files of 10 MiB, five a container */
  readonly engine?: EngineSettings;
  /**
   * Name of a key pair for SSH. Excludes `password`. A change reboots the machines: see `mayStop`.
   * @default none
   */
  readonly keyPair?: string;
  /**
   * Password of root, which ends up in the state. Excludes `keyPair`.
   * A change stops the machines: see `mayStop`.
   * @default none
   */
  readonly password?: ISecret;
  /**
   * Name of the RAM role of the machines, which secrets of KMS and OOS need.
   * Where images come through a bucket, the role gets a policy to read them.
   * @default a role that only reads the images, and one for each cluster with `Backup.oss`.
   *   None with a registry
   */
  readonly ramRole?: string;
  /**
   * With `false`, the stack creates and attaches no RAM policy. It needs `ramRole` then.
   * `cdktf-brokers policy --role NAME` prints the policy to attach to that role.
   * @default true
   */
  readonly ramPolicies?: boolean;
  /**
   * Keeps the cloud from deleting machines, and Terraform from deleting data disks.
   * Turn it off and apply before you destroy.
   * @default true
   */
  readonly deletionProtection?: boolean;
  /**
   * Hosts, e.g. `prod-rabbitmq-5`, whose data disks are deleted with their machines when the group shrinks.
   * The disks of other former hosts stay in the cloud and leave the state.
   * Needs Terraform 1.7 or OpenTofu 1.10.
   * @default none
   */
  readonly deleteDisks?: readonly string[];
  /**
   * Brings a changed `machineImage` to running machines too.
   * One machine at a time gets a new system disk and keeps its data.
   * @default false: the image reaches new machines only
   */
  readonly renewSystemDisks?: boolean;
  /**
   * A label for the state of system updates, e.g. `2026-12`.
   * When the label changes, one machine at a time installs the available updates and reboots.
   * @default nothing is installed
   */
  readonly systemUpdates?: string;
  /**
   * The one host, e.g. `prod-rabbitmq-1`, whose machine this deploy may stop and start, or reboot. A change
   * of instance type, key pair, password or address needs such a stop. Use this option only for machines that
   * no roll-out reaches. A roll-out changes machines one at a time by itself.
   * @default none: without `rollOut`, such changes reach new machines only
   */
  readonly mayStop?: string;
  /**
   * `optional` lets an image with an older cloud-init read its user data. Every program on the machine can
   * then read the user data too. A change takes effect at once and stops nothing.
   * @default 'required'
   */
  readonly httpTokens?: HttpTokens;
  /**
   * Makes a deploy change running machines host by host, and end when all hosts serve.
   * The deploy reaches them through Cloud Assistant, whose agent every public image has.
   * Turn this off for images without the agent. Changes then reach new machines only.
   * @default true
   */
  readonly rollOut?: boolean;
  /** Tags for every resource that takes tags, besides the tag with the stack's name. @default none */
  readonly tags?: Readonly<Record<string, string>>;
  /** Further arguments for the resources of all groups; see also `machines`. @default none */
  readonly overrides?: Overrides<
    | MachineResourceType
    | 'alicloud_ecs_deployment_set'
    | 'alicloud_ecs_auto_snapshot_policy'
    | 'alicloud_oss_bucket'
    | 'alicloud_ram_role'
    | 'alicloud_security_group'
    | 'alicloud_vpc_ha_vip'
    | 'alicloud_havip_attachment'
  >;
}

/** The settings of a platform that hold for all its machines. */
export type EcsSettings = Omit<EcsPlatformProps, 'machines'>;
