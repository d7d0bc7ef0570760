import { Command } from '../hosts/service';

/** Name of the backup sidecar, and of its image. */
export const BACKUP_SIDECAR = 'backup';
/** Version of the backup format that this release writes. It can read all earlier versions too. */
export const BACKUP_FORMAT = 1;
/** Name of the secret from which user passwords are derived, on the hosts of a group with backups. */
export const USER_SEED = 'user--seed';

/**
 * Changes what a restore does.
 * - `trial`: a test restore, which starts nothing that connects to other servers.
 * - `saved-offsets`: restores offsets exactly, even if consumers then skip messages.
 * - `no-offsets`: leaves offsets unchanged.
 * - `without-logs`: accepts a ZooKeeper snapshot without its transaction logs.
 * - `undo`: the file is this cluster's safety backup from before a restore. Also removes objects that are
 *   not in the file, unless the code declares them or they may hold messages.
 */
export type RestoreFlag = 'trial' | 'saved-offsets' | 'no-offsets' | 'without-logs' | 'undo';

/** Declares what a product backs up, and how it is restored. */
export interface ProductBackup {
  /** Name of the one file in a backup, e.g. `dump.rdb`. */
  readonly file: string;
  /** One sentence that says what a restore overwrites. */
  readonly overwrites: string;
  /**
   * Runs as root in the group's command service. On failure it prints one sentence to standard error.
   * - `take` prints the file. Exit code 75 means that another host should take the backup.
   * - `count` prints a line `NUMBER WHAT` for each kind of saved object. `writes` may count all changes.
   *   `count restored` runs after a restore, and includes restored objects that have since expired.
   * - `check FILE [FLAG...]` exits 0 if the file can be restored. It changes no data.
   * - `preview FILE [FLAG...]` prints what a restore would change, as plain lines without secrets. It
   *   changes no data. The number of lines is limited, and may be zero.
   * - `restore FILE MINUTE [FLAG...]` restores the file, and is safe to repeat. MINUTE counts from 1970.
   *
   * Each FLAG is a `RestoreFlag`. A program ignores flags that do not apply to its product.
   */
  readonly program: Command;
  /**
   * Where the file is restored:
   * - `live`: on one host, while the cluster is running.
   * - `first`, `all`: in every service, while all servers are stopped. FILE exists only on the first host,
   *   or on all of them.
   */
  readonly restoresOn: 'live' | 'first' | 'all';
  readonly trial: VerificationCluster;
}

/** The smallest cluster that can restore a product's backup. `backup verify` deploys it. */
export interface VerificationCluster {
  /** Names of two classes that the package exports. */
  readonly classes: { readonly cluster: string; readonly version: string };
  /** Must be serialisable as JSON. */
  readonly props: object;
}

/** What the commands need to know about a group's backups. */
export interface GroupBackup extends ProductBackup {
  /** Kind of the product. */
  readonly product: string;
  /** Release series of the product. */
  readonly series: string;
  /** The command that runs in the backup sidecar. */
  readonly keeper: Command;
  /** The backup agent, which runs in the product's own services. */
  readonly courier: Command;
  /** Where a file is staged before it is restored. */
  readonly staged: string;
}
