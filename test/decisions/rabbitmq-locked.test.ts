import { keyOf } from '../../lib/rabbitmq/agent/entries';
import { decideLock } from '../../lib/rabbitmq/agent/locked-users';
import { intersectPatterns } from '../../lib/rabbitmq/agent/permission-patterns';
import { listEntries } from '../../lib/rabbitmq/agent/user-access';
import { listRestrictions } from '../../lib/rabbitmq/agent/user-plan';
import {
  choosePattern,
  DECLARED,
  LOCKED_CASES,
  PATTERN_CASES,
  toUserAccess,
  withHash,
} from './rabbitmq-locked-cases';

const declared = toUserAccess(DECLARED);

it.each(Object.entries(LOCKED_CASES))('%s', (_, [byHand, change, after]) => {
  const running = byHand === 'deleted' ? undefined : withHash(toUserAccess({ ...DECLARED, ...byHand }));
  const restrictions = listRestrictions(running, new Set(listEntries(declared).map(keyOf)));
  const { changes, applied } = decideLock({ declared, running, vhosts: ['/'], restrictions });
  expect(changes.join(' and ')).toBe(change);
  const left =
    byHand === 'deleted' ? undefined : withHash(toUserAccess({ ...DECLARED, ...(after ?? byHand) }));
  // An import leaves what is not declared.
  expect(applied).toEqual(
    left && {
      user: { ...left.user, limits: { 'max-channels': left.user.limits?.['max-channels'] } },
      permissions: left.permissions,
      topics: left.topics.slice(0, 1),
    },
  );
});

it.each([
  ['comes back', {}, declared.permissions],
  ['stays away from a user that has lost a tag', { tags: [] }, []],
])('a permission that was deleted with its vhost %s', (_, byHand, expected) => {
  const running = withHash(toUserAccess({ ...DECLARED, ...byHand, permission: [], topics: {} }));
  expect(decideLock({ declared, running, vhosts: [], restrictions: [] }).applied?.permissions).toEqual(
    expected,
  );
});

it('sends no password if the API hides the hash', () => {
  const { password: _, ...user } = declared.user;
  const facts = { declared, running: { ...declared, user }, vhosts: ['/'], restrictions: [] };
  expect(decideLock(facts).applied?.user).toEqual(user);
});

it('reverts a password that a user without one was given', () => {
  const passwordless = withHash(toUserAccess({ ...DECLARED, password: '' }));
  const facts = { declared: passwordless, running: withHash(declared), vhosts: ['/'], restrictions: [] };
  expect(decideLock(facts)).toEqual({ changes: [], applied: passwordless });
});

it.each(PATTERN_CASES)('of %s and %s, %s is narrower', (...row) => {
  expect(intersectPatterns(row[0], row[1])).toBe(choosePattern(row));
});
