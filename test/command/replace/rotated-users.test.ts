import { FoundDrift } from '../../../lib/command/replace/drift-checks';
import { chooseRotationScope } from '../../../lib/command/replace/rotated-users';
import { parseDrift } from '../../../lib/rollout/agent/health/drift-lines';
import { SecretUse } from '../../../lib/rollout/stack/secret-uses';

const USE: SecretUse = {
  stack: 'prod',
  group: 'orders',
  name: 'user-app',
  source: { kind: 'supplied' },
  interruption: 'none',
};

function lockOut(cluster: string, user: string, others: Partial<FoundDrift> = {}): FoundDrift {
  const drift = parseDrift([`locked\t${user}\twas deleted`], { stack: 'prod', cluster });
  return { ...drift, name: cluster, isRolledOut: true, isUnfinished: false, ...others };
}

const APP = lockOut('orders', 'app');

it.each<[string, SecretUse[], FoundDrift[], string[] | undefined]>([
  ['its user is locked out', [USE], [APP], ['app']],
  ['another stack has the password too', [USE, { ...USE, stack: 'far', name: 'upstream' }], [APP], ['app']],
  [
    'a namesake is locked out of a cluster that stays',
    [USE],
    [APP, lockOut('cache', 'app', { isRolledOut: false })],
    ['app'],
  ],
  ['only another user is locked out', [USE], [lockOut('orders', 'billing')], undefined],
  ['the password restarts a server', [{ ...USE, interruption: 'restart' }], [APP], undefined],
  ['a link has the password too', [USE, { ...USE, group: 'far', name: 'upstream' }], [APP], undefined],
  [
    'a failed roll-out is repeated',
    [USE],
    [APP, lockOut('cache', 'other', { isUnfinished: true })],
    undefined,
  ],
  ['a namesake would get its old password', [USE], [APP, lockOut('cache', 'app')], undefined],
])('chooses the users of a rotation where %s', (_, uses, found, expected) => {
  const secret = { stack: 'prod', name: 'app-password', source: USE.source, uses };
  expect(chooseRotationScope(secret, [], found).onlyUsers).toEqual(expected);
});
