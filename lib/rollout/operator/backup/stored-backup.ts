/** Counts, keyed by the plural name of what is counted. */
export type Counts = Readonly<Record<string, number>>;

/** One backup in a repository. */
export interface StoredBackup {
  readonly id: string;
  /** In seconds since 1970. */
  readonly time: number;
  readonly bytes: number;
  /** Whether the cluster that lists it has taken it. */
  readonly isOwn: boolean;
  readonly format: string;
  readonly product: string;
  /** `schedule`, `command`, `repair`, or `restore` for the safety backup before a restore. */
  readonly reason: string;
  /** Id of the cluster, or `deployment:HASH` for one that had none. */
  readonly cluster: string;
  readonly stack?: string;
  /** Whether this Terraform state has deployed that cluster, and so has its passwords. */
  readonly isOfThisState: boolean;
  readonly counts?: Counts;
  /** Id of an earlier backup of its cluster with more than twice one of its counts. */
  readonly collapsedFrom?: string;
  /** Whether its cluster has taken no backup since another cluster restored its data and took over. */
  readonly isSuperseded?: boolean;
  /** What the restore after this safety backup took: `ID`, `GROUP/ID` or `file`. */
  readonly precedes?: string;
  /** The hosts whose backup folder has it. @default all that were asked */
  readonly hosts?: readonly string[];
}
