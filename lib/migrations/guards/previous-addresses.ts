/** The addresses in states of earlier formats from which the guards write `moved` blocks. */
import { CONFIRM_CONTEXT, CONFIRMATION_VARIABLES } from '../../core/model/deployment/confirmation';

/** The block of the `RemovalGuard` in format 2. */
export const PREVIOUS_REMOVAL_GUARD = 'deletion-protection';

/** The construct id of the `Backup` in environments and in the manual. */
export const USUAL_BACKUP = 'backup';

/** Returns the instance keys that the `KeyGuard` has in formats 5 and 6 for the backup key at `path`. */
export function previousInstanceKeys(path: string): readonly [string, string] {
  const first =
    'No backup opens without this key. Copy it with npx cdktf-brokers backup key, ' +
    `then repeat with ${CONFIRMATION_VARIABLES.keyCopied}=${path}`;
  return [first, `${first} or add that path to context.${CONFIRM_CONTEXT}.STACK.keyCopied in cdktf.json`];
}

/** A resource of a state without a `KeyGuard`, which becomes the guard's instance for the key at `path`. */
export interface UnguardedKey {
  readonly path: string;
  /** The construct ids of the resource. */
  readonly ids: readonly string[];
}

/**
 * Gives a state without a `KeyGuard` its instances before the first apply. A key that is removed from the
 * code becomes its own instance. One that stays gets the resource that printed the notice about it.
 * @param backups the construct ids of each `Backup` that such a state may have, by their path
 * @param declared the paths of the keys that the code still generates
 */
export function listUnguardedKeys(
  backups: ReadonlyMap<string, readonly string[]>,
  declared: readonly string[],
): readonly UnguardedKey[] {
  return [...backups].map(([backup, ids]) => {
    const path = `${backup}/key`;
    return { path, ids: [...ids, declared.includes(path) ? 'key-notice' : 'key'] };
  });
}
