// The delays that the topology supports. Each has its own queue.

/** Delays of a delivery, in seconds. */
export const DELAYS_SECONDS = [1, 10, 60] as const;

/** Times between two attempts at work that failed, in seconds. */
export const RETRIES_SECONDS = [1, 10] as const;
