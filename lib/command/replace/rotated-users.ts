/** Decides what the rotation of a password does about drift. */
import { DriftSource, findPasswordSecret } from '../../rollout/agent/health/drift-lines';
import { GroupAgent } from '../../rollout/stack/stack-agents';
import { DriftScope, FoundDrift } from './drift-checks';
import { StackSecret } from './stack-secrets';

/**
 * A rotation restores the users whose password it changes. If one of them was locked out, it applies nothing
 * but those users, so that the rest of the first aid stays. That is not possible for a secret that restarts
 * a server or has another use too, nor while a failed roll-out must be finished.
 */
export function chooseRotationScope(
  { stack, uses }: StackSecret,
  groups: readonly GroupAgent[],
  found: readonly FoundDrift[],
): DriftScope {
  const listUsers = (cluster: string): NonNullable<DriftSource['users']> =>
    groups.find(({ request }) => request.name === cluster)?.request.operator?.users ?? [];
  const own = uses.filter((use) => use.stack === stack);
  const isRestored = (cluster: string, user: string): boolean => {
    const secret = findPasswordSecret(user, listUsers(cluster));
    return own.some(({ group, name }) => group === cluster && name === secret);
  };
  const locked = found.flatMap(({ name: cluster, locked: users }) =>
    users.flatMap(({ user }) => (isRestored(cluster, user) ? { cluster, user } : [])),
  );
  const usersByUse = own.map(({ group, name: secret, interruption }) => {
    if (interruption === 'restart' || interruption === 'full-stop') return [];
    const users = listUsers(group);
    return [
      ...users.flatMap((each) => (each.secret === secret ? each.name : [])),
      ...locked.flatMap(({ cluster, user }) =>
        cluster === group && findPasswordSecret(user, users) === secret ? user : [],
      ),
    ];
  });
  const onlyUsers = [...new Set(usersByUse.flat())];
  // The limit applies to every roll-out of the command.
  const canLimit = ({ name, isRolledOut, isUnfinished, locked: users }: FoundDrift): boolean =>
    !isRolledOut ||
    (!isUnfinished && users.every(({ user }) => !onlyUsers.includes(user) || isRestored(name, user)));
  const isLimited =
    locked.length > 0 && usersByUse.every((users) => users.length > 0) && found.every(canLimit);
  return {
    isRestored,
    isReplaced: (cluster, { kind, object = '' }) => kind === 'password' && isRestored(cluster, object),
    ...(isLimited && { onlyUsers }),
  };
}
