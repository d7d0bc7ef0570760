import { Problems } from '../../core/model/options/problem-collector';
import { ServedTls } from '../../core/model/tls/tls';
import { settingsOf } from '../config/extra-conf';
import { AMQP } from '../listeners/protocols';

/**
 * The temporary user that a standby creates on the active broker. rabbitmq_hand_back.erl uses the same name.
 */
export const HAND_BACK_USER = 'hand-back';
/** Plugins that a standby needs to move messages. */
export const PLUGINS_OF_HAND_BACK = ['rabbitmq_shovel'] as const;

const INTERNAL = ['internal', 'rabbit_auth_backend_internal'];
const CACHE = ['cache', 'rabbit_auth_backend_cache'];

/**
 * Checks that the configuration lets a standby log in to the active broker.
 * Rejects lines that disable internal users, password authentication or plain AMQP connections.
 */
export function assertHandBack(
  problems: Problems,
  lines: readonly string[],
  { amqpPort, tls }: { readonly amqpPort: number; readonly tls: ServedTls | undefined },
): void {
  const settings = settingsOf(lines);
  const values = (key: RegExp): string[] =>
    [...settings].filter(([name]) => key.test(name)).map(([, value]) => value);
  const reject = (got: string, way: string): void => {
    problems.add(
      `a standby must be able to log in to the active broker to hand messages back, got "${got}": ` +
        `${way}, or use store 'moving'. A RabbitMqCluster has no such limit (in YAML, remove warren)`,
    );
  };
  if (tls?.only === true) reject('tls.plain: false', 'keep the plain port');
  else if (amqpPort !== AMQP.port) reject(`AMQP on port ${amqpPort}`, `keep port ${AMQP.port}`);
  if (settings.get('proxy_protocol') === 'true') {
    reject('proxy_protocol = true', 'leave the line out');
  }
  const mechanisms = values(/^auth_mechanisms\.\d+$/);
  if (mechanisms.length > 0 && !mechanisms.some((name) => ['PLAIN', 'AMQPLAIN'].includes(name))) {
    reject(`auth_mechanisms ${mechanisms.join(', ')}`, 'add PLAIN');
  }
  const backends = values(/^auth_backends\.\d+(?:\.auth[nz])?$/);
  if (backends.length > 0 && !knowsInternalUsers(settings)) {
    reject(`auth_backends ${[...new Set(backends)].join(', ')}`, 'add one that is internal');
  }
}

/** Returns whether one backend both authenticates and authorises RabbitMQ's internal users. */
function knowsInternalUsers(settings: ReadonlyMap<string, string>): boolean {
  const cached = settings.get('auth_cache.cached_backend') ?? 'internal';
  const known = INTERNAL.includes(cached) ? [...INTERNAL, ...CACHE] : INTERNAL;
  const numbers = [...settings.keys()].map((key) => /^auth_backends\.(\d+)/.exec(key)?.[1]);
  return numbers.some(
    (number) =>
      number !== undefined &&
      ['authn', 'authz'].every((part) => {
        const key = `auth_backends.${number}`;
        return known.includes(settings.get(`${key}.${part}`) ?? settings.get(key) ?? '');
      }),
  );
}
