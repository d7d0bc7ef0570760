/** An operation that Terraform requested from the cloud. */
export interface Operation {
  readonly operation: 'create' | 'update' | 'delete';
  /** Resource type, such as `alicloud_instance`. */
  readonly type: string;
  /** Empty until the resource has been created. */
  readonly id: string;
  /** Name that the configuration gives the resource, or its id. */
  readonly name: string;
  /** The attributes and blocks that change: all that are set for a create, and none for a delete. */
  readonly changed: readonly string[];
  /** What an update does to a running instance. */
  readonly interruption?: Interruption;
  /** Set when the instance only sees the change after the cloud has restarted it. */
  readonly unseen?: boolean;
}

/**
 * `stopped`: the instance is shut down and started again. `rebooted`: it restarts without being released.
 * `reset`: its system disk is replaced, and the data on it is lost.
 */
export type Interruption = 'stopped' | 'rebooted' | 'reset';

/** An operation that has ended. */
export interface JournalEntry extends Operation {
  /** Milliseconds since the provider started. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** Why it failed. */
  readonly error?: string;
}
