/** Checks the confirmations of generated backup keys. No message has a key. */
import { adviseContext } from '../../core/model/deployment/confirmation';
import { describeStaleEntry, formatKeyEntry, parseKeyEntry } from '../../core/model/deployment/key-entry';
import { instancesIn, keysIn, StateResource } from '../../core/terraform/cli/state-file';
import { listConfirmed } from '../../rollout/agent/confirmed';
import { KeyCopyInput, readInput } from '../../rollout/agent/input';

/** Says how to confirm a copy of the key of a `KeyCopy`, unless that is done. */
export function findUncopiedKey(): string | undefined {
  const { stack = '', keyPath, keyId } = readInput<KeyCopyInput>();
  const entry = `${keyPath}@${keyId}`;
  if (listConfirmed('keyCopied').includes(entry)) return undefined;
  return [
    'The backup key is lost with this computer, because the state is local. No backup opens without it.',
    `  1. Store it elsewhere, e.g. in a password manager. To print it: npx cdktf-brokers backup key ${stack}`,
    `  2. To confirm that, ${adviseContext(stack, 'keyCopied', [entry])}`,
    '  3. Deploy again. This error holds up no other step of a deploy, and no restore.',
  ].join('\n');
}

/** Finds an entry for another key than the state has. A plan that deletes the key cannot compare them. */
export function findStaleKeyEntry(
  entries: readonly string[],
  state: readonly StateResource[],
): string | undefined {
  const stale = keysIn(state).find(({ resource, path }) => {
    const key = instancesIn(state, resource)[0]?.attributes.triggers_replace?.value;
    const own = entries.filter((entry) => parseKeyEntry(entry).path === path);
    return typeof key === 'string' && own.length > 0 && !own.includes(formatKeyEntry(path, key));
  });
  return stale && describeStaleEntry(stale.path);
}
