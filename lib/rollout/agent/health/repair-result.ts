/** Decides what `repair` must revert, and whether it has. */
import { readOnlyUsers } from '../only-users';
import { Drift } from './drift-lines';
import { listDifferences } from './drift-text';

/** Describes the part of the drift that this process reverts. */
export function listRepairable({ revertible, locked }: Drift): readonly string[] {
  const users = readOnlyUsers();
  return listDifferences(
    users === undefined ? { revertible } : { locked: locked.filter(({ user }) => users.includes(user)) },
  );
}

/** Returns the last message of a repair that leaves this drift. */
export function judgeRepair(
  left: Drift,
  hasChanged: boolean,
): { readonly isRepaired: boolean; readonly text: string } {
  const due = listRepairable(left);
  if (due.length > 0) return { isRepaired: false, text: ['still differs:', ...due].join('\n  ') };
  const users = readOnlyUsers();
  if (users !== undefined)
    return { isRepaired: true, text: `user ${users.join(', ')} matches the code again` };
  const subject = left.kept.length + left.locked.length > 0 ? 'everything else ' : '';
  return { isRepaired: true, text: `${subject}matches the code${hasChanged ? ' again' : ''}` };
}
