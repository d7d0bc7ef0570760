/** The names of the guards' `terraform_data` blocks, which the commands look for in a state. */

/** Named after the setting that lifts the guard, since Terraform's error shows this id. */
export const REMOVAL_GUARD = 'deletionProtection';

/** Exists while anything is protected. Its key puts the fix among the errors of a destroy. */
export const DESTROY_ADVICE = 'toDestroy';

/** Each instance has the name of a key's resource as its input. */
export const KEY_GUARD = 'backupKeys';

/** Is never declared, so Terraform deletes what is moved there. The keys are entries of `keyCopied`. */
export const RELEASED_KEYS = `${KEY_GUARD}-released`;

/** Lists the entries of `keyCopied` that a configuration was synthesised with. */
export function listReleasedKeys({
  moved = [],
}: {
  readonly moved?: readonly { readonly to: string }[];
}): readonly string[] {
  const prefix = `terraform_data.${RELEASED_KEYS}[`;
  return moved.flatMap(({ to }) =>
    to.startsWith(prefix) ? String(JSON.parse(to.slice(prefix.length, -1))) : [],
  );
}

/** The blocks of each `RenameGuard`. */
export const RENAME_GUARDS = {
  platform: { names: 'platformNames', count: 'platformCount', confirmed: 'platformNamesConfirmed' },
  cluster: { names: 'clusterNames', count: 'clusterCount', confirmed: 'clusterNamesConfirmed' },
} as const;

/** Has an instance for the name of each cluster. */
export const MOVE_GUARD = 'clustersOfStack';

/** Has the construct paths of the platforms with a pool as its input. */
export const DESTROY_GUARD = 'poolPlatforms';

/** The construct id of the record that a group has been healthy. No host's id has a capital letter. */
export const HEALTH_RECORD = 'Served';
/** The key in the `input` of that record. */
export const HAS_SERVED = 'hasServed';
