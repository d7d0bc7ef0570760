/** Ports of every member. */
export const ZOOKEEPER_PORTS = {
  clients: 2181,
  /** Used by the node scripts on the loopback address while the client port requires TLS. */
  local: 2180,
  /** Followers connect to their leader here. */
  quorum: 2888,
  election: 3888,
  /** Members with empty disks bootstrap a new ensemble here. */
  founding: 3889,
} as const;

/** Port of the metrics of a watched member. */
export const METRICS_PORT = 7000;
