/** The names of the guards' `terraform_data` blocks, which the commands look for in a state. */

/** Named after the setting that lifts the guard, since Terraform's error shows this id. */
export const REMOVAL_GUARD = 'deletionProtection';

/** Each instance has the name of a key's resource as its input. */
export const KEY_GUARD = 'backupKeys';

/** The two blocks of each `RenameGuard`. */
export const RENAME_GUARDS = {
  platform: { names: 'platformNames', count: 'platformCount' },
  cluster: { names: 'clusterNames', count: 'clusterCount' },
} as const;

/** Has an instance for the name of each cluster. */
export const MOVE_GUARD = 'clustersOfStack';
