import { GroupBackup, ProductBackup } from './model/backup';
import { GroupSpec } from './model/host';
import { ISecret } from './model/secret';

/** Tells a `Backup` what one cluster saves. */
export interface SavedCluster extends ProductBackup, Pick<GroupBackup, 'product' | 'series'> {
  /** Derives the passwords of users. @default none is derived */
  readonly userSeed?: ISecret;
  /** The answer of `IPlatform.sidecarPortOf`. @default each host has all ports to itself */
  readonly sidecarPort?: number;
}

/** Holds what a `Backup` asks of a cluster. */
export interface Keeping {
  /** Adds the services that take backups to the hosts. */
  readonly withKeepers: (spec: GroupSpec, cluster: SavedCluster) => GroupSpec;
  /** A folder of OSS that the machines' role must reach. @default none */
  readonly roleAccess?: RoleAccess;
}

/** Names a folder of an OSS bucket. */
export interface RoleAccess {
  /** Tells one `Backup` from the others of an app. */
  readonly id: string;
  readonly bucket: string;
  /** Is empty for the whole bucket. */
  readonly prefix: string;
  /** Name of the cluster, whose backups are in a folder of that name. @default all clusters */
  readonly cluster?: string;
}

/** Something that a `Backup` can save: a cluster. */
export interface ISavable {
  /** Makes the hosts take backups. A `Backup` calls it. */
  keepBackups(keeping: Keeping): void;
}
