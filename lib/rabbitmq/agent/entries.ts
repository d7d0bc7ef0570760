/** Identifies declared objects by their paths in the management API. */
import { DefinitionsDocument } from '../config/definitions';

/** An object of a definitions file or of the API. */
export type Item = Readonly<Record<string, unknown>>;

/** Something that a deploy has declared. */
export interface Entry {
  /** Where the management API has it. */
  readonly path: readonly string[];
  /** Distinguishes a binding from the others at `path`. */
  readonly binding?: Item;
  /** Whether it stays when it is removed from the code. @default false */
  readonly stays?: boolean;
  /** Whether it was removed from the code, and a deploy is about to delete it. @default false */
  readonly isRemoved?: boolean;
  /** Whether a removed object is kept instead, for a stack that has not deployed it yet. @default false */
  readonly isPending?: boolean;
}

/** For each kind, its collection in the API and the members that follow it. Has the order of removal. */
const PATHS = {
  bindings: ['bindings', 'vhost'],
  parameters: ['parameters', 'component', 'vhost', 'name'],
  global_parameters: ['global-parameters', 'name'],
  policies: ['policies', 'vhost', 'name'],
  topic_permissions: ['topic-permissions', 'vhost', 'user', 'exchange'],
  permissions: ['permissions', 'vhost', 'user'],
  limits: ['user-limits', 'user', 'name'],
  users: ['users', 'name'],
  queues: ['queues', 'vhost', 'name'],
  exchanges: ['exchanges', 'vhost', 'name'],
  vhosts: ['vhosts', 'name'],
} as const;

export type Kind = keyof typeof PATHS;

/** A declared object and its entry. */
export interface DeclaredObject {
  readonly entry: Entry;
  readonly item: Item;
}

/** Lists the objects of `document` in the order in which they can be removed. */
export function listObjects(document: DefinitionsDocument): readonly DeclaredObject[] {
  const limits = document.users.flatMap(({ name: user, limits: own = {} }) =>
    Object.entries(own).map(([name, value]) => ({ user, name, value })),
  );
  const lists: Partial<Record<Kind, readonly object[]>> = { ...document, limits };
  return (Object.keys(PATHS) as Kind[]).flatMap((kind) =>
    ((lists[kind] ?? []) as readonly Item[]).map((item) => ({ entry: toEntry(kind, item), item })),
  );
}

export function toEntry(kind: Kind, item: Item): Entry {
  const [collection, ...members] = PATHS[kind];
  const read = (member: string): string => String(item[member]);
  const path = [collection, ...members.map(read)];
  if (holdsData({ path })) return { path, stays: item['removalPolicy'] !== 'delete' };
  if (kind !== 'bindings') return { path };
  return {
    path: [...path, 'e', read('source'), read('destination_type').charAt(0), read('destination')],
    binding: { routing_key: item['routing_key'], arguments: item['arguments'] },
  };
}

/** Returns whether objects of this kind have a removal policy. */
export function holdsData({ path: [collection = ''] }: Entry): boolean {
  return ['queues', 'exchanges', 'vhosts'].includes(collection);
}

/** Returns the user or the vhost that an entry belongs to, if its kind has one. */
export function findName({ path }: Entry, member: 'user' | 'vhost' | 'component'): string | undefined {
  const members: readonly string[] =
    Object.values(PATHS).find(([collection]) => collection === path[0]) ?? [];
  return path[path[0] === `${member}s` ? 1 : members.indexOf(member)];
}

export function keyOf({ path, binding }: Entry): string {
  return toCanonicalJson([path, binding]);
}

/** Returns whether `item` of the API is the binding of `entry`. */
export function isBinding(entry: Entry, item: Item): boolean {
  return keyOf(entry) === keyOf(toEntry('bindings', item));
}

/** Ignores the order of members. Writes an empty object as an empty list, as brokers may. */
export function toCanonicalJson(value: unknown): string {
  return JSON.stringify(value ?? null, (_, each: unknown) => {
    if (typeof each !== 'object' || each === null || Array.isArray(each)) return each;
    const members = each instanceof Map ? [...(each as Map<string, unknown>)] : Object.entries(each);
    return members.sort(([one], [other]) => (one < other ? -1 : 1));
  });
}

export function labelOf({ path: [kind = '', ...names], binding }: Entry): string {
  const quoted = names.map((name) => JSON.stringify(name));
  if (binding !== undefined)
    return `binding of ${quoted[4]} to ${quoted[2]} by ${JSON.stringify(binding['routing_key'])} in vhost ${quoted[0]}`;
  return `${kind.replace(/ies$/, 'y').replace(/s$/, '').replace('-', ' ')} ${quoted.join(' ')}`;
}

/** Writes a value for a message. */
export function showValue(value: unknown): string {
  return value === undefined ? 'unset' : JSON.stringify(value);
}
