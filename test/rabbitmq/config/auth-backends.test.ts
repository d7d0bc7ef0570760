import { Warren } from '../../../lib/rabbitmq/warren/warren';
import { platformIn, stack } from '../../docker/fixture';
import { build } from '../../environments/stack/built-environment';
import { NETWORK } from '../../stacks/fewest-settings';
import { placing } from '../placed-cluster';
import { AUTH_BACKEND_CASES, PLUGINS } from './auth-backend-cases';

const RULE = 'auth_backends must have an entry that is internal';
const OAUTH = { 'auth_backends.1': 'oauth2' };

it.each(AUTH_BACKEND_CASES)('%j is accepted: %s', (options, isAccepted) => {
  const place = placing({ ...options, plugins: PLUGINS });
  if (isAccepted) expect(place).not.toThrow();
  else expect(place).toThrow(RULE);
});

it('names the line to add', () => {
  expect(placing({ settings: { ...OAUTH, 'auth_backends.9': 'ldap' } })).toThrow(
    "add 'auth_backends.10': 'internal' to settings",
  );
  expect(placing({ advanced: { rabbit: '{auth_backends, [rabbit_auth_backend_ldap]}' } })).toThrow(
    'add rabbit_auth_backend_internal to that list in advanced.rabbit',
  );
});

it('does not count the cache without its plugin, since the broker skips it', () => {
  expect(placing({ settings: { ...OAUTH, 'auth_backends.2': 'cache' } })).toThrow(RULE);
});

it('checks each node', () => {
  const backend = ({ name }: { name: string }): string => (name.endsWith('3') ? 'ldap' : 'internal');
  expect(placing({ settings: { 'auth_backends.1': backend } })).toThrow(RULE);
});

it.each(['independent', 'moving'] as const)('checks a warren with store %s', (store) => {
  const scope = stack();
  expect(() => new Warren(scope, 'mail', { platform: platformIn(scope), store, settings: OAUTH })).toThrow(
    RULE,
  );
});

it('checks YAML', () => {
  const mq = { product: 'rabbitmq', slot: 2, frontEnd: 'slb', settings: OAUTH };
  expect(() => build({ ...NETWORK, clusters: { mq } })).toThrow(RULE);
});
