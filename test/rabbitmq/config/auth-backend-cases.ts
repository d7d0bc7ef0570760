import { RabbitMqClusterProps } from '../../../lib/rabbitmq/cluster-props';

const INTERNAL = 'rabbit_auth_backend_internal';
const OAUTH = 'rabbit_auth_backend_oauth2';
const CACHE = 'rabbit_auth_backend_cache';
export const PLUGINS = ['rabbitmq_auth_backend_oauth2', 'rabbitmq_auth_backend_cache'] as const;

type Options = Pick<RabbitMqClusterProps, 'extraLines' | 'advanced'>;

const lines = (...extraLines: string[]): Options => ({ extraLines });
const terms = (list: string, cached?: string): Options => ({
  advanced: {
    rabbit: `{auth_backends, [${list}]}`,
    rabbitmq_auth_backend_cache: cached && `{cached_backend, ${cached}}`,
  },
});

/** Ways to write `auth_backends`, and whether a declared user can log in with them. */
export const AUTH_BACKEND_CASES: readonly (readonly [Options, boolean])[] = [
  [lines(), true],
  [lines('auth_backends.1 = oauth2'), false],
  [lines(`auth_backends.1 = ${OAUTH}`), false],
  [lines('auth_backends.1 = internal_loopback'), false],
  [lines('auth_backends.1 = oauth2', 'auth_backends.2 = internal'), true],
  [lines(`auth_backends.7 = ${INTERNAL}`), true],
  [lines('auth_backends.1.authn = oauth2', 'auth_backends.1.authz = internal'), false],
  [lines('auth_backends.1.authn = internal', 'auth_backends.1.authz = oauth2'), false],
  [lines('auth_backends.1.authn = internal', 'auth_backends.1.authz = internal'), true],
  [lines('auth_backends.1.authz = internal'), true],
  [lines('auth_backends.1 = cache'), true],
  [lines('auth_backends.1 = cache', `auth_cache.cached_backend = ${OAUTH}`), false],
  [lines('auth_backends.1 = cache', `auth_cache.cached_backend.authn = ${OAUTH}`), false],
  [terms(''), false],
  [terms(`${OAUTH} % ${INTERNAL}\n`), false],
  [terms(`${OAUTH}, internal`), false],
  [terms(`${OAUTH}, '${INTERNAL}'`), true],
  [terms(`{${OAUTH}, ${INTERNAL}}`), false],
  [terms(`{${INTERNAL}, [${INTERNAL}, ${CACHE}]}`), true],
  [terms(CACHE), true],
  [terms(CACHE, `{${OAUTH}, ${INTERNAL}}`), false],
  [{ ...lines('auth_backends.1 = internal'), ...terms(OAUTH) }, false],
  [{ ...lines('auth_backends.1 = oauth2'), ...terms(INTERNAL) }, true],
];
