/** Decides what a deployed user keeps after a change by hand, as rabbitmq_locked.erl does. */
import { PermissionDefinition, TopicPermissionDefinition, UserDefinition } from '../config/definitions';
import { hasOtherPassword } from './drift';
import { Entry } from './entries';
import { intersectPatterns } from './permission-patterns';
import { UserAccess } from './user-access';

/** See "Management Plugin: Access and Permissions" in RabbitMQ's documentation. */
const IMPLIED_TAGS = new Map([
  ['administrator', ['monitoring', 'policymaker', 'management']],
  ['monitoring', ['management']],
  ['policymaker', ['management']],
]);

/** A user whose password and declaration are unchanged in the code. */
export interface LockFacts {
  readonly declared: UserAccess;
  /** Is missing for a deleted user. */
  readonly running: UserAccess | undefined;
  /** The vhosts that exist. */
  readonly vhosts: readonly string[];
  /** Its topic permissions and limits of 0 that no stack declares. */
  readonly restrictions: readonly Entry[];
}

/** What was taken from something, each after the user's name, and what a deploy applies instead. */
export interface Restricted<Applied> {
  readonly changes: readonly string[];
  readonly applied: Applied;
}

/** Gives the user only the access that both the code and the brokers allow. It is locked if that is less. */
export function decideLock({
  declared,
  running,
  vhosts,
  restrictions,
}: LockFacts): Restricted<UserAccess | undefined> {
  if (running === undefined) return { changes: ['was deleted'], applied: undefined };
  const user = restrictUser(declared.user, running.user);
  const topics = declared.topics.map((each) => restrictTopic(each, running));
  const permissions = declared.permissions
    .filter(({ vhost }) => vhosts.includes(vhost))
    .map((each) => restrictPermission(each, running));
  const losses = [user, ...topics, ...permissions].flatMap(({ changes }) => changes);
  // A permission that was deleted with its vhost comes back, unless the user has lost other access.
  const vanished = declared.permissions.filter(({ vhost }) => losses.length === 0 && !vhosts.includes(vhost));
  const login = keepPassword(user.applied, running.user);
  return {
    changes: [...login.changes, ...losses, ...restrictions.map(describeRestriction)],
    applied: {
      user: login.applied,
      permissions: [...permissions.flatMap(({ applied }) => applied ?? []), ...vanished],
      topics: topics.map(({ applied }) => applied),
    },
  };
}

/** Sends no password if the API hides the hash. An import then leaves the password as it is. */
function keepPassword(declared: UserDefinition, running: UserDefinition): Restricted<UserDefinition> {
  const { password: _, password_hash: declaredHash, hashing_algorithm: __, ...rest } = declared;
  const { password_hash, hashing_algorithm } = running;
  if (declaredHash === '') return { changes: [], applied: declared };
  if (password_hash === undefined || hashing_algorithm === undefined) return { changes: [], applied: rest };
  const change = password_hash === '' ? 'lost its password' : 'got another password';
  return {
    changes: hasOtherPassword(declared, running) ? [change] : [],
    applied: { ...rest, password_hash, hashing_algorithm },
  };
}

function restrictUser(declared: UserDefinition, running: UserDefinition): Restricted<UserDefinition> {
  const withImplied = (tags: readonly string[]): readonly string[] =>
    tags.flatMap((tag) => [tag, ...(IMPLIED_TAGS.get(tag) ?? [])]);
  const lost = declared.tags.filter((tag) => !withImplied(running.tags).includes(tag));
  const weaker = running.tags.filter((tag) => withImplied(lost).includes(tag));
  // A negative limit is no limit.
  const lower = Object.entries(running.limits ?? {}).filter(([name, value]) => {
    const limit = Number(declared.limits?.[name]);
    return Number(value) >= 0 && (Number(value) < limit || limit < 0);
  });
  return {
    changes: [...lost.map((tag) => `lost the tag ${tag}`), ...lower.map(([name]) => `got a lower ${name}`)],
    applied: {
      ...declared,
      tags: [...new Set([...declared.tags.filter((tag) => !lost.includes(tag)), ...weaker])],
      ...(lower.length > 0 && { limits: { ...declared.limits, ...Object.fromEntries(lower) } }),
    },
  };
}

function restrictPermission(
  declared: PermissionDefinition,
  { permissions }: UserAccess,
): Restricted<PermissionDefinition | undefined> {
  const running = permissions.find(({ vhost }) => vhost === declared.vhost);
  const name = `permissions in vhost ${declared.vhost}`;
  if (running === undefined) return { changes: [`lost its ${name}`], applied: undefined };
  return restrictPatterns(name, ['configure', 'write', 'read'], declared, running);
}

/** Without a topic permission, a user may use all routing keys. */
function restrictTopic(
  declared: TopicPermissionDefinition,
  { topics }: UserAccess,
): Restricted<TopicPermissionDefinition> {
  const { vhost, exchange } = declared;
  const running = topics.find((each) => each.vhost === vhost && each.exchange === exchange) ?? declared;
  return restrictPatterns(nameTopic(vhost, exchange), ['write', 'read'], declared, running);
}

function restrictPatterns<Key extends string, Patterns extends Readonly<Record<Key, string>>>(
  name: string,
  keys: readonly Key[],
  declared: Patterns,
  running: Patterns,
): Restricted<Patterns> {
  const narrowed = keys
    .map((key) => [key, intersectPatterns(running[key], declared[key])] as const)
    .filter(([key, pattern]) => pattern !== declared[key]);
  return {
    changes: narrowed.length > 0 ? [`lost some of its ${name}`] : [],
    applied: { ...declared, ...Object.fromEntries(narrowed) },
  };
}

function describeRestriction({ path: [kind, first = '', second = '', exchange = ''] }: Entry): string {
  return `got ${kind === 'user-limits' ? `${second} 0` : nameTopic(first, exchange)}`;
}

function nameTopic(vhost: string, exchange: string): string {
  return `topic permissions on exchange ${exchange} in vhost ${vhost}`;
}
