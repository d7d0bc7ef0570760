/** Groups users with their permissions, from the code and from the management API. */
import {
  DefinitionsDocument,
  PermissionDefinition,
  TopicPermissionDefinition,
  UserDefinition,
} from '../config/definitions';
import { ApiCaller } from './management-api';

const [UNAUTHORISED, NOT_FOUND, NOT_ALLOWED] = [401, 404, 405];
const NO_OBJECTS = { vhosts: [], policies: [], exchanges: [], queues: [], bindings: [] };

/** A user and all its permissions. */
export interface UserAccess {
  readonly user: UserDefinition;
  readonly permissions: readonly PermissionDefinition[];
  readonly topics: readonly TopicPermissionDefinition[];
}

/** What the brokers have. */
export interface RunningAccess {
  readonly users: ReadonlyMap<string, UserAccess>;
  readonly vhosts: readonly string[];
}

export function groupByUser(
  document: Pick<DefinitionsDocument, 'users' | 'permissions' | 'topic_permissions'>,
): ReadonlyMap<string, UserAccess> {
  const permissions = Map.groupBy(document.permissions, ({ user }) => user);
  const topics = Map.groupBy(document.topic_permissions ?? [], ({ user }) => user);
  return new Map(
    document.users.map((user) => [
      user.name,
      { user, permissions: permissions.get(user.name) ?? [], topics: topics.get(user.name) ?? [] },
    ]),
  );
}

/** Returns definitions with nothing but these users. */
export function toDocument(users: readonly UserAccess[]): DefinitionsDocument {
  return {
    ...NO_OBJECTS,
    users: users.map(({ user }) => user),
    permissions: users.flatMap(({ permissions }) => permissions),
    topic_permissions: users.flatMap(({ topics }) => topics),
  };
}

/** RabbitMQ never checks the password of an open connection again. */
export async function closeConnections(ask: ApiCaller, user: string): Promise<void> {
  await ask({
    what: `close the connections of user ${user}`,
    method: 'DELETE',
    path: ['connections', 'username', user],
    passes: [NOT_FOUND, NOT_ALLOWED],
  });
}

/** Returns undefined if the API's user may not list users. An import then explains the missing tag. */
export async function readAccess(ask: ApiCaller): Promise<RunningAccess | undefined> {
  const list = async <Each>(collection: string): Promise<readonly Each[] | undefined> =>
    (await ask({
      what: `list the ${collection}`,
      method: 'GET',
      path: [collection],
      query: 'disable_stats=true',
      passes: [UNAUTHORISED],
    })) as readonly Each[] | undefined;
  const users = await list<UserDefinition>('users');
  if (users === undefined) return undefined;
  return {
    users: groupByUser({
      // Before 3.9, the tags are one string.
      users: users.map((user) => ({ ...user, tags: String(user.tags).match(/[^,]+/g) ?? [] })),
      permissions: (await list<PermissionDefinition>('permissions')) ?? [],
      topic_permissions: (await list<TopicPermissionDefinition>('topic-permissions')) ?? [],
    }),
    vhosts: ((await list<{ name: string }>('vhosts')) ?? []).map(({ name }) => name),
  };
}
