/** Reads the resources of the guards and of the backups from a state. */
import { KEY_GUARD } from '../guards/guard-names';

/** Matches the name of a secret with a construct id that a `Backup` gives to its own. */
const BACKUP_SECRET_NAME = /^(.+)_(key|link)_[0-9A-F]{8}$/;

/** A resource as a state file has it. */
export interface StateResource {
  readonly mode: string;
  readonly type: string;
  readonly name: string;
  readonly module?: string;
  readonly instances: readonly {
    readonly index_key?: string | number;
    readonly status?: string;
    readonly dependencies?: readonly string[];
    readonly attributes: { readonly id?: string } & Readonly<
      Partial<Record<'input' | 'triggers_replace', { value: unknown } | null>>
    >;
  }[];
}

/** A generated backup key in a state. */
export interface StoredKey {
  /** Name of the `terraform_data` that holds it. Empty for a key that is derived from another secret. */
  readonly resource: string;
  /** The construct path that confirms a copy. Without a guard, it is guessed from the resource's name. */
  readonly path: string;
}

/** Lists the instances of the stack's own `terraform_data` with `name`. */
export function instancesIn(resources: readonly StateResource[], name: string): StateResource['instances'] {
  const found = resources.find(
    (each) => each.type === 'terraform_data' && each.name === name && each.module === undefined,
  );
  return found?.instances ?? [];
}

/** Lists the generated backup keys. A state from an earlier release has no guard. */
export function keysIn(resources: readonly StateResource[]): readonly StoredKey[] {
  const guarded = instancesIn(resources, KEY_GUARD).map(({ index_key: key, attributes }) => ({
    resource: String(attributes.input?.value),
    path: String(key).replace(/^[^=]*=| or add that path .*$/g, ''),
  }));
  const secrets = resources.map(({ name }) => BACKUP_SECRET_NAME.exec(name) ?? []);
  const linked = secrets.filter(([, , id]) => id === 'link').map(([, scope]) => scope);
  const others = secrets
    .filter(([, scope, id]) => id === 'key' && linked.includes(scope))
    .map(([resource = '', scope = '']) => ({ resource, path: `${scope.replaceAll('_', '/')}/key` }));
  return [...guarded, ...others.filter((key) => guarded.every(({ resource }) => resource !== key.resource))];
}

/** Returns the address of a resource or data source, without an instance key. */
export function addressOf({ module, mode, type, name }: StateResource): string {
  return [module ?? [], mode === 'data' ? 'data' : [], type, name].flat().join('.');
}
