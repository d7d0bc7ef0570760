/** Context keys that `init` writes into `cdktf.json`. Their defaults would change existing deployments. */

/** Derives the default names of nested constructs from their path, and rejects equal names in a stack. */
export const NAMES_FROM_PATHS = 'cdktf-brokers:namesFromPaths';
