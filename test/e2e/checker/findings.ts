/** The measurements of a run, before they are checked against the guarantees. */
export interface Findings {
  /** Messages that were confirmed. */
  readonly confirmed: number;
  /** Messages that were sent and never confirmed. */
  readonly unconfirmed: number;
  /** Messages that were sent more than once because no confirm arrived. */
  readonly resent: number;
  /** Confirmed messages that an audience did not get, summed over the audiences. */
  readonly lost: number;
  readonly duplicates: Duplicates;
  /**
   * Messages that a consumer first received after a later message of the same publisher. Messages that were
   * marked as redelivered or sent more than once are not counted.
   */
  readonly reordered: number;
  /** Confirms that a publisher got from a host while that host could not reach a majority. */
  readonly acceptedWhileIsolated: number;
  readonly faults: readonly FaultFindings[];
  /** Longest wait outside any fault, in milliseconds, per client group. */
  readonly calm: ReadonlyMap<string, number>;
  /** The first few affected messages of each kind, to help with debugging. */
  readonly examples: readonly string[];
}

/** Deliveries of a message to an audience that had already received it. */
export interface Duplicates {
  /** The broker marked the message as redelivered. */
  readonly redelivered: number;
  /** The publisher had sent the message more than once. */
  readonly resent: number;
  /** Neither of the above, so the consumer had no hint that it was a duplicate. */
  readonly unmarked: number;
}

/** The effects of one fault. Times are milliseconds since the run began. */
export interface FaultFindings {
  readonly fault: string;
  readonly target: string;
  /** Hosts that could not reach a majority while the fault was active. */
  readonly isolated: readonly string[];
  readonly beganAt: number;
  readonly heldAt?: number;
  readonly endedAt?: number;
  /** Absent if the hosts or the clients did not recover by themselves. */
  readonly healedAt?: number;
  /** If they did not recover, the reason why the last recovery check failed. */
  readonly notHealed?: string;
  /** Longest wait of any single client, in milliseconds, per client group. */
  readonly waits: ReadonlyMap<string, number>;
}
