/** An event of a run. Events are recorded in order, and times are milliseconds since the run began. */
export type CheckerEvent =
  | Sent
  | Confirmed
  | Delivered
  | FaultBegins
  | FaultHolds
  | FaultEnds
  | FaultHealed
  | FaultNotHealed
  | PublishingEnds;

/** A publisher sends a message. This happens more than once for a message that was not confirmed. */
export interface Sent {
  readonly kind: 'sent';
  readonly at: number;
  /** Number of the publisher in the roster. */
  readonly publisher: number;
  /** Sequence number of the message, counted per publisher from 0. */
  readonly sequence: number;
}

/** The broker confirms a message, and did not return it as unroutable. */
export interface Confirmed {
  readonly kind: 'confirmed';
  readonly at: number;
  readonly publisher: number;
  readonly sequence: number;
}

/** A consumer receives a message. */
export interface Delivered {
  readonly kind: 'delivered';
  readonly at: number;
  /** Number of the consumer in the roster. */
  readonly consumer: number;
  readonly publisher: number;
  readonly sequence: number;
  /** The redelivered flag that the broker set. */
  readonly redelivered: boolean;
}

/** A fault is about to be injected. */
export interface FaultBegins {
  readonly kind: 'fault begins';
  readonly at: number;
  readonly fault: string;
  /** The target of the fault, e.g. the name of a host. */
  readonly target: string;
  /** Hosts that cannot reach a majority while the fault is active. */
  readonly isolated: readonly string[];
}

/** The fault is active from now on. */
export interface FaultHolds {
  readonly kind: 'fault holds';
  readonly at: number;
}

/** The fault is about to be reverted. */
export interface FaultEnds {
  readonly kind: 'fault ends';
  readonly at: number;
}

/** All hosts are healthy, and all clients work again. */
export interface FaultHealed {
  readonly kind: 'fault healed';
  readonly at: number;
}

/** The hosts or the clients did not recover by themselves in time. */
export interface FaultNotHealed {
  readonly kind: 'fault not healed';
  /** Human-readable reason why the last recovery check failed. */
  readonly why: string;
}

/** Publishers send no new messages from now on, and consumers drain what is left. */
export interface PublishingEnds {
  readonly kind: 'publishing ends';
  readonly at: number;
}

/** The clients of a run. A client's number is its index in the list. */
export interface Roster {
  readonly publishers: readonly PublisherEntry[];
  readonly consumers: readonly ConsumerEntry[];
}

/** A publisher of a run. */
export interface PublisherEntry {
  /** Name of its group. A fault affects all clients of a group in the same way. */
  readonly group: string;
  /** The only host that it connects to. @default it may connect to any */
  readonly pinnedTo?: string;
}

/** A consumer of a run. */
export interface ConsumerEntry {
  readonly group: string;
  /** Each audience must receive every message, through any one of its consumers. */
  readonly audience: string;
}
