/** Context keys that `init` writes into `cdktf.json`. Each turns on a default that would change a deployment. */

/** Derives the default names of nested constructs from their path, and not from their id alone. */
export const NAMES_FROM_PATHS = 'cdktf-brokers:namesFromPaths';
