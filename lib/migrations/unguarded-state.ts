/** Checks a local state that an earlier release has written, and in which a guard has no instances yet. */
import { parseKeyEntry } from '../core/model/deployment/key-entry';
import { instancesIn, keysIn, StateResource } from '../core/terraform/cli/state-file';
import { ConfigurationFile } from '../core/terraform/expressions/references';
import { KEY_GUARD, listReleasedKeys, MOVE_GUARD, RENAME_GUARDS } from '../core/terraform/guards/guard-names';

/** Says what the plan would delete that no `moved` block of a guard can name in advance. */
export function findUnguardedLoss(
  { resource, moved = [] }: ConfigurationFile,
  state: readonly StateResource[],
): string | undefined {
  const findMove = (name: string): string | undefined =>
    moved.find((each) => each.from === `terraform_data.${name}`)?.to;
  const blocks = resource?.['terraform_data'] ?? {};
  const keys = KEY_GUARD in blocks && instancesIn(state, KEY_GUARD).length === 0 ? keysIn(state) : [];
  const released = listReleasedKeys({ moved }).map((entry) => parseKeyEntry(entry).path);
  const lost = keys.filter(
    ({ resource: name, path }) =>
      !(name in blocks) && findMove(name) === undefined && !released.includes(path),
  );
  if (lost.length > 0) {
    const paths = lost.map(({ path }) => path).join(',');
    return (
      `This plan deletes the generated key ${paths}. No backup opens without it. ` +
      'Copy it with npx cdktf-brokers backup key, which also says how to confirm the copy.'
    );
  }
  if (instancesIn(state, MOVE_GUARD).length > 0) return undefined;
  const target = listClusterNames(state)
    .map((name) => findMove(`${MOVE_GUARD}["${name}"]`))
    .find(Boolean);
  // The key of that instance is the guard's advice.
  return target && String(JSON.parse(target.slice(target.indexOf('['))));
}

/** Lists the names of the deployed clusters. */
function listClusterNames(state: readonly StateResource[]): readonly string[] {
  return instancesIn(state, RENAME_GUARDS.cluster.names).flatMap(
    ({ index_key: key }) => / \(([\w-]+)(?: on .*)?\)$/.exec(String(key))?.[1] ?? [],
  );
}
