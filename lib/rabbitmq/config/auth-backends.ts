/** Checks that the configured backends know RabbitMQ's internal users, which all declared users are. */
import { Problems } from '../../core/model/options/problem-collector';
import { RabbitMqPlugin } from '../service/plugins';
import { AdvancedEntry } from './advanced-terms';
import { settingsOf } from './extra-conf';

const INTERNAL = 'rabbit_auth_backend_internal';
const CACHE = 'rabbit_auth_backend_cache';
/** A module, or a pair of the module that authenticates and those that authorise. */
const TERM = /\{(\w+),(\w+|\[[\w,]*\])\}|\w+/g;

/** The module that checks passwords, and those that check permissions. */
interface Backend {
  readonly authn: string;
  readonly authz: readonly string[];
}

/**
 * Rejects backends with which neither the administrator nor any other declared user could log in.
 * An entry of `advanced` overrides the lines for the same key, as it does in the broker.
 */
export function assertInternalBackend(
  problems: Problems,
  lines: readonly string[],
  advanced: readonly AdvancedEntry[],
  plugins: readonly RabbitMqPlugin[],
): void {
  const settings = settingsOf(lines);
  const numbers = [...settings.keys()].flatMap((key) => /^auth_backends\.(\d+)/.exec(key)?.[1] ?? []);
  const terms = readTerms(advanced, 'rabbit', 'auth_backends');
  if (terms === undefined && numbers.length === 0) return;
  const backends = terms ?? numbers.map((number) => readLines(settings, `auth_backends.${number}`));
  const [cached = readLines(settings, 'auth_cache.cached_backend')] =
    readTerms(advanced, 'rabbitmq_auth_backend_cache', 'cached_backend') ?? [];
  const hasCache = plugins.includes('rabbitmq_auth_backend_cache');
  const isInternal = (module: string, behindCache: readonly string[]): boolean =>
    module === INTERNAL || (module === CACHE && hasCache && behindCache.includes(INTERNAL));
  const knowsUsers = ({ authn, authz }: Backend): boolean =>
    isInternal(authn, [cached.authn]) && authz.some((module) => isInternal(module, cached.authz));
  if (backends.some(knowsUsers)) return;
  const fix =
    terms === undefined
      ? `add 'auth_backends.${Math.max(...numbers.map(Number)) + 1}': 'internal' to settings`
      : `add ${INTERNAL} to that list in advanced.rabbit`;
  problems.add(
    'auth_backends must have an entry that is internal for both authentication and authorisation, got none: ' +
      `the administrator and all other declared users could not log in; ${fix}`,
  );
}

/** Reads `KEY`, or `KEY.authn` and `KEY.authz`, of which either stands for the other. */
function readLines(settings: ReadonlyMap<string, string>, key: string): Backend {
  const [both, authn, authz] = ['', '.authn', '.authz'].map((part) => settings.get(`${key}${part}`));
  const toModule = (name = 'internal'): string =>
    ['internal', 'cache'].includes(name) ? `rabbit_auth_backend_${name}` : name;
  return { authn: toModule(authn ?? both ?? authz), authz: [toModule(authz ?? both ?? authn)] };
}

/** Reads the backends of an entry. Returns undefined if `advanced` does not have it. */
function readTerms(
  advanced: readonly AdvancedEntry[],
  application: string,
  key: string,
): readonly Backend[] | undefined {
  const entry = advanced.find((each) => each.application === application && each.key === key);
  if (entry === undefined) return undefined;
  const value = entry.text.replace(/[\s']/g, '').slice(`{${key},`.length);
  return [...value.matchAll(TERM)].map(([module, authn = module, authz = module]) => ({
    authn,
    authz: authz.match(/\w+/g) ?? [],
  }));
}
