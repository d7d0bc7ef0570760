/** Asks the management API which users a deploy may apply. */
import { DefinitionsDocument } from '../config/definitions';
import { hasOtherPassword } from './drift';
import { Entry, keyOf } from './entries';
import { decideLock } from './locked-users';
import { ManagedObjects } from './managed-objects';
import { ApiCaller } from './management-api';
import { groupByUser, listEntries, readAccess, toDocument, UserAccess } from './user-access';
import { UserChange } from './user-record';

const MAX_CHANGES = 3;

export interface UserPlan {
  /** The declarations, with the access that the locked users have. */
  readonly applied: DefinitionsDocument;
  /** A `locked` line for each of them; see `GroupSpec.driftCommand`. */
  readonly lines: readonly string[];
  /** The users that have not changed in the code. */
  readonly unchanged: readonly string[];
  /** The users that were locked out, and whose old password works again. */
  readonly unlocked: readonly string[];
  /** The restrictions that were added by hand to users that get a new password. */
  readonly lifted: readonly Entry[];
}

/** @param managed is missing for a user who may set no policy */
export async function planUsers(
  document: DefinitionsDocument,
  ask: ApiCaller,
  managed: ManagedObjects | undefined,
): Promise<UserPlan> {
  const live = managed && document.users.length > 0 ? await readAccess(ask) : undefined;
  if (managed === undefined || live === undefined)
    return { applied: document, lines: [], unchanged: [], unlocked: [], lifted: [] };
  const declaredUsers = groupByUser(document);
  const known = managed.listKnownKeys();
  const users = [...declaredUsers].map(([name, declared]) => {
    const [change, running] = [managed.users.compare(declared), live.users.get(name)];
    const facts = { declared, running, vhosts: live.vhosts, restrictions: listRestrictions(running, known) };
    return {
      name,
      change,
      ...facts,
      ...(change === 'same' ? decideLock(facts) : { changes: [], applied: declared }),
    };
  });
  const own = toDocument(users.flatMap(({ applied }) => applied ?? []));
  const isForeign = ({ user }: { readonly user: string }): boolean => !declaredUsers.has(user);
  const select = (wanted: UserChange): typeof users => users.filter(({ change }) => change === wanted);
  return {
    applied: {
      ...document,
      users: own.users,
      permissions: [...own.permissions, ...document.permissions.filter(isForeign)],
      topic_permissions: [
        ...(own.topic_permissions ?? []),
        ...(document.topic_permissions ?? []).filter(isForeign),
      ],
    },
    lines: users
      .filter(({ changes }) => changes.length > 0)
      .map(({ name, changes }) => formatLocked(name, changes.slice(0, MAX_CHANGES).join(' and '))),
    unchanged: select('same').map(({ name }) => name),
    unlocked: select('declaration')
      .filter(({ declared, running }) => wasLockedOut(declared, running))
      .map(({ name }) => name),
    lifted: select('password').flatMap(({ restrictions }) => restrictions),
  };
}

/** Lists the topic permissions and the limits of 0 of a user whose keys are not `known`. */
export function listRestrictions(
  running: UserAccess | undefined,
  known: ReadonlySet<string>,
): readonly Entry[] {
  if (running === undefined) return [];
  const limits = Object.fromEntries(
    Object.entries(running.user.limits ?? {}).filter(([, value]) => value === 0),
  );
  return listEntries({ user: { ...running.user, limits }, permissions: [], topics: running.topics }).filter(
    (entry) => entry.path[0] !== 'users' && !known.has(keyOf(entry)),
  );
}

function wasLockedOut(declared: UserAccess, running: UserAccess | undefined): boolean {
  if (running === undefined || hasOtherPassword(declared.user, running.user)) return true;
  return running.permissions.length === 0 && declared.permissions.length > 0;
}

function formatLocked(...fields: readonly string[]): string {
  return ['locked', ...fields].map((field) => field.replace(/\p{Cc}/gu, '?')).join('\t');
}
