/** Compares declarations with the management API, as rabbitmq_drift.erl does with a broker. */
import { createHash } from 'node:crypto';
import { DefinitionsDocument, UserDefinition } from '../config/definitions';
import { describeValues } from './drift-values';
import {
  DeclaredObject,
  Entry,
  findName,
  isBinding,
  Item,
  keyOf,
  labelOf,
  listObjects,
  toCanonicalJson,
} from './entries';
import { ApiCaller } from './management-api';

const NOT_FOUND = 404;
/** A hash begins with its salt; see "Credentials and Passwords" in RabbitMQ's documentation. */
const SALT_BYTES = 4;
const PASSWORDS = ['password', 'password_hash'];
const COMPARED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  parameters: ['value'],
  'global-parameters': ['value'],
  policies: ['pattern', 'apply-to', 'definition', 'priority'],
  'topic-permissions': ['write', 'read'],
  permissions: ['configure', 'write', 'read'],
  'user-limits': ['value'],
  users: ['tags', 'password', 'password_hash'],
  queues: ['durable', 'auto_delete', 'arguments'],
  exchanges: ['type', 'durable', 'auto_delete', 'internal', 'arguments'],
};

/** Describes each difference from deployed code, in the format of `GroupSpec.driftCommand`. */
export async function findDrift(document: DefinitionsDocument, ask: ApiCaller): Promise<readonly string[]> {
  const objects = listObjects(document);
  const temporary = new Set(objects.filter(({ item }) => mayVanish(item)).map(({ entry }) => keyOf(entry)));
  const lines: string[] = [];
  for (const object of objects) {
    const live = await readLive(object, ask);
    if (live !== undefined) lines.push(...describeChanges(object, live));
    else if (!listDependencies(object).some((key) => temporary.has(key)))
      lines.push(`${labelOf(object.entry)} is missing`);
  }
  return lines;
}

function describeChanges({ entry, item }: DeclaredObject, live: Item): readonly string[] {
  const all = compareMembers({ entry, item }, live);
  const members = all.filter((member) => !PASSWORDS.includes(member));
  const values = members.flatMap((member) => describeValues(entry, member, live, item));
  return [
    ...(members.length < all.length ? [`password\tuser ${String(item['name'])}`] : []),
    ...(members.length > 0
      ? [`${labelOf(entry)} differs in ${members.join(', ')}: ${values.join('; ')}`]
      : []),
  ];
}

/** Returns whether the brokers have another password for a user than the code. */
export function hasOtherPassword(declared: UserDefinition, running: UserDefinition): boolean {
  return PASSWORDS.some((member) => member in declared && !isSame(member, { ...declared }, { ...running }));
}

/** Lists the members that differ on the brokers. Returns undefined for a missing object. */
export async function findChanges(
  object: DeclaredObject,
  ask: ApiCaller,
): Promise<readonly string[] | undefined> {
  const live = await readLive(object, ask);
  return live && compareMembers(object, live);
}

function compareMembers({ entry, item }: DeclaredObject, live: Item): readonly string[] {
  const members = COMPARED_FIELDS[entry.path[0] ?? ''] ?? [];
  return members.filter((member) => member in item && !isSame(member, item, live));
}

/** Returns whether the brokers have the object of `entry`. */
export async function exists(entry: Entry, ask: ApiCaller): Promise<boolean> {
  const name = entry.path.at(-1);
  const live = await readLive({ entry, item: { name, exchange: name, user: findName(entry, 'user') } }, ask);
  return (entry.path[0] === 'user-limits' ? live?.['value'] : live) !== undefined;
}

async function readLive({ entry, item }: DeclaredObject, ask: ApiCaller): Promise<Item | undefined> {
  const get = async <Answer>(path: readonly string[]): Promise<Answer | undefined> =>
    (await ask({
      what: `read ${labelOf(entry)}`,
      method: 'GET',
      path,
      query: 'disable_stats=true',
      passes: [NOT_FOUND],
    })) as Answer;
  switch (entry.path[0] ?? '') {
    case 'bindings':
      return (await get<Item[]>(entry.path))?.find((each) => isBinding(entry, each));
    case 'topic-permissions':
      return (await get<Item[]>(entry.path.slice(0, -1)))?.find(
        (each) => each['exchange'] === item['exchange'],
      );
    // RabbitMQ 3.10 cannot show a single exchange without its statistics.
    case 'exchanges':
      return (await get<Item[]>(entry.path.slice(0, -1)))?.find((each) => each['name'] === item['name']);
    case 'user-limits': {
      const user = await get<{ limits?: Item }>(['users', String(item['user'])]);
      return user && { value: user.limits?.[String(item['name'])] };
    }
    default:
      return get<Item>(entry.path);
  }
}

function isSame(member: string, item: Item, live: Item): boolean {
  if (member === 'password') return hasPassword(live, String(item[member]));
  const normalise = (value: unknown): unknown => {
    if (member === 'tags') return String(value).split(',').sort();
    return member === 'arguments' ? { 'x-queue-type': 'classic', ...(value as object) } : value;
  };
  return toCanonicalJson(normalise(item[member])) === toCanonicalJson(normalise(live[member]));
}

/** Assumes a match if the API hides the hash, or a plugin has computed it. */
function hasPassword({ password_hash: hash, hashing_algorithm: module }: Item, password: string): boolean {
  const [, algorithm] = /^rabbit_password_hashing_(sha256|sha512|md5)$/.exec(String(module)) ?? [];
  if (algorithm === undefined || typeof hash !== 'string') return true;
  const bytes = Buffer.from(hash, 'base64');
  const digest = createHash(algorithm).update(bytes.subarray(0, SALT_BYTES)).update(password).digest();
  return digest.equals(bytes.subarray(SALT_BYTES));
}

/** Returns whether the declaration itself lets the broker delete an object. */
function mayVanish({
  auto_delete: autoDelete,
  durable,
  arguments: values = {},
  component,
  value,
}: Item): boolean {
  if (component === 'shovel')
    return ['src-delete-after', 'delete-after'].some((key) => ((value as Item)[key] ?? 'never') !== 'never');
  return autoDelete === true || durable === false || 'x-expires' in (values as Item);
}

/** Lists the key of an object, or the keys of the two ends of a binding. */
function listDependencies({ entry }: DeclaredObject): readonly string[] {
  if (entry.binding === undefined) return [keyOf(entry)];
  const [, vhost = '', , source = '', type, destination = ''] = entry.path;
  return [
    keyOf({ path: ['exchanges', vhost, source] }),
    keyOf({ path: [type === 'q' ? 'queues' : 'exchanges', vhost, destination] }),
  ];
}
