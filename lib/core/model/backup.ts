import { Command, ScriptSpec } from './service';

/** Name of the service beside a server that takes its backups. Also names its image. */
export const KEEPER = 'backup';
/** Version of the layout of backups that this release writes. It reads all up to this one. */
export const BACKUP_FORMAT = 1;
/** Name of the secret from which the users' passwords are derived, on the hosts of a saved group. */
export const USER_SEED = 'user--seed';

/**
 * Changes what a restore does.
 * - `trial`: starts nothing that reaches other servers.
 * - `saved-offsets`: sets offsets as they were, although consumers may skip messages.
 * - `no-offsets`: leaves offsets alone.
 * - `without-logs`: accepts a snapshot of ZooKeeper without its transaction logs.
 * - `undo`: the file is this cluster's safety backup from before a restore. Also removes what the file does
 *   not have, unless the code declares it or it may hold messages.
 */
export type RestoreFlag = 'trial' | 'saved-offsets' | 'no-offsets' | 'without-logs' | 'undo';

/** Declares what a product saves, and how that comes back. */
export interface ProductBackup {
  /** Name of the one file in a backup, e.g. `dump.rdb`. */
  readonly file: string;
  /** Tells in a sentence what a restore overwrites. */
  readonly overwrites: string;
  /**
   * Runs as root in the service of the group's commands. A failure prints one sentence on standard error.
   * - `take` prints the file. Exit code 75 leaves it to another host.
   * - `count` prints a line `NUMBER WHAT` for each kind of saved thing. `writes` may count all changes.
   *   `count restored` follows a restore, and also counts the restored things that have expired since.
   * - `check FILE [FLAG...]` exits 0 if the file can be restored. Changes no data.
   * - `preview FILE [FLAG...]` prints what a restore would change, as plain lines without secrets. Changes no
   *   data. The number of lines is limited, and may be zero.
   * - `restore FILE MINUTE [FLAG...]` brings it back, and may be repeated. MINUTE counts from 1970.
   *
   * Each FLAG is a `RestoreFlag`. A program ignores those that do not apply to its product.
   */
  readonly program: Command;
  /** The program and what it needs. */
  readonly scripts: readonly ScriptSpec[];
  /**
   * Says where the file is restored:
   * - `live`: on one host, while all serve.
   * - `first`, `all`: in every service, while none runs its software. FILE exists on those hosts only.
   */
  readonly restoresOn: 'live' | 'first' | 'all';
  readonly trial: TrialCluster;
}

/** Describes the smallest cluster that takes a product's backup. `verify` deploys it. */
export interface TrialCluster {
  /** Names of two classes that the package exports. */
  readonly classes: { readonly cluster: string; readonly version: string };
  /** Has only what JSON carries. */
  readonly props: object;
}

/** All that the commands know of the backups of a group. */
export interface GroupBackup extends Omit<ProductBackup, 'scripts'> {
  /** Kind of the product. */
  readonly product: string;
  /** Release series of the product. */
  readonly series: string;
  /** Runs in the service `KEEPER`. */
  readonly keeper: Command;
  /** Runs in the product's services. */
  readonly courier: Command;
  /** Where a file waits for its restore. */
  readonly staged: string;
}
