import { IFrontEnd } from '../core/listener';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { kindOf } from '../core/model/options/option-kinds';
import { Login } from '../core/model/secrets/login';
import { assertNoPlaceholder, ISecret, NamedSecret } from '../core/model/secrets/secret';
import { SecretForm } from '../core/model/secrets/secret-form';
import { secretNameOf } from '../core/model/secrets/secret-name';
import { ValkeyRole } from './ports';

/** The user of clients that send only a password. */
export const DEFAULT_USER = 'default';
/** The user for inter-node authentication. */
export const INNER_USER = 'inner';
/** The user with which proxies look for the primary. */
export const PROBE_USER = 'probe';
/** The user of the metrics exporter. */
export const METRICS_USER = 'cdktf-brokers-metrics';

/** Settings of a user. Every user may connect, `PING`, `WAIT`, and ask the sentinels for the primary. */
export interface ValkeyUserOptions {
  /** Printable ASCII without whitespace. @default a generated password */
  readonly password?: ISecret;
  /**
   * Patterns of the keys that the user may access, e.g. `orders:*`. `SCAN` still lists the names of all keys.
   * The user `default` needs all keys.
   *
   * BullMQ needs only `bull:*`.
   * @default ['*']
   */
  readonly keys?: readonly string[];
  /**
   * Patterns of the channels that the user may publish and subscribe to, e.g. `events:*`. `PSUBSCRIBE`
   * accepts only these exact patterns, so `events:*` does not allow `events:order:*`.
   *
   * With `*`, the user may subscribe to everything, and publish to all channels that do not begin with `__s`.
   * Any other pattern that covers `__sentinel__:hello` is rejected, because publishing there controls the
   * sentinels.
   *
   * Celery, Redisson and the indexed sessions of Spring Session need `*`. RQ needs `rq:pubsub:*`.
   * @default ['*'] if the user has all keys, and `commands` deny only dangerous ones. Otherwise none
   */
  readonly channels?: readonly string[];
  /**
   * ACL rules for commands and categories, in order, e.g. `['+@read', '-keys']`. They replace the default,
   * which excludes `SORT`, `FLUSHDB` and `CONFIG GET`.
   *
   * Spring needs `KEYS` to clear a cache, and BullMQ needs `CLIENT LIST` for `getWorkers`. They show all keys
   * and all clients, so a user with limited `keys` does not get them by default. `KEYS` blocks the server
   * while it scans.
   *
   * The user `default` always has all write commands, including `FLUSHALL`, because a starting server replays
   * transactions as that user.
   *
   * `status` warns of the five newest denials on each server within the last 15 minutes, which does not
   * change its exit code. `valkey-cli acl log` prints the full entries, and failed logins.
   *
   * A key or channel name may contain a session id, so `status` shows only its leading words, up to the first
   * colon.
   * @default ['+@all', '-@dangerous', '+info', '+role'], and with all keys also '+keys' and '+client|list'
   */
  readonly commands?: readonly string[];
}

/** A declared user. */
export interface ValkeyUser extends Login {
  /**
   * Returns the URI that this user connects with, as a sensitive value for an output or another resource.
   * With `front` it is `redis://user:password@host:6379`. Without, it names the sentinels and the primary:
   * `redis-sentinel://user:password@host:26379,…#name`. With TLS, `redis` is `rediss`.
   *
   * The second form is not enough by itself, because the sentinels need the credentials too. Lettuce sends
   * them only to the servers, and Spring Boot and Celery reject the scheme. See `docs/applications.md`.
   * @param front a HAProxy pair, or `host:port`
   * @throws ValidationError when Terraform does not know the password, or `front` has no such listener
   * @throws ValidationError if `options.tls` does not match the listener or the servers
   */
  connectionUri(front?: IFrontEnd | string, options?: ValkeyConnectionUriOptions): string;
}

/** Parts of a connection URI. */
export interface ValkeyConnectionUriOptions {
  /** Name of the pair's listener. @default 'primary' */
  readonly listener?: string;
  /**
   * Whether the scheme is `rediss`. Like `connect --tls`, `true` also replaces the address of a pair with the
   * certificate's `serverName`. Sentinels report addresses, so their URI never has that name.
   * @default what the listener says, otherwise whether the servers have TLS
   */
  readonly tls?: boolean;
}

/** ACL rules on servers and on sentinels. Without rules for a program, the user does not exist there. */
export type Rules = Readonly<Record<ValkeyRole, readonly string[]>>;

/** A user as the hosts get it. */
export interface Account {
  readonly name: string;
  readonly secret: NamedSecret;
  readonly rules: Rules;
}

const FULL_ACCESS_RULES = ['~*', '&*', '+@all'];
/** Rules of the administrator. */
export const ADMINISTRATOR_RULES: Rules = { server: FULL_ACCESS_RULES, sentinel: FULL_ACCESS_RULES };

/** An ACL file has no quoting. */
const PASSWORD_FORM: SecretForm = { pattern: '[!-~]+', rule: 'must be printable ASCII without whitespace' };
/** Whoever publishes here tells the sentinels who the primary is. */
const SENTINEL_CHANNEL = '__sentinel__:hello';
/** Client libraries ask `INFO` and `ROLE` when they connect. */
const HARMLESS = ['-@dangerous', '+info', '+role'];
/** Spring clears a cache with `KEYS`, and BullMQ finds its workers with `CLIENT LIST`. */
const FOR_FRAMEWORKS = ['+keys', '+client|list'];
/** Allows every subscription, and publishing to all channels but the sentinels' and their like. */
const ALL_CHANNELS = ['&[^_]*', '&_[^_]*', '&__[^s]*', '(&* +subscribe +psubscribe +ssubscribe)'];
/** Covers all that the append-only file can hold. */
const AOF_REPLAY_RULES = ['+@write', '-migrate', '+select', '+multi', '+exec'];
const ASKING_SENTINELS = [
  '&*',
  '+@connection',
  ...HARMLESS,
  ...['subscribe', 'unsubscribe', 'psubscribe', 'punsubscribe'].map((command) => `+${command}`),
  ...[
    'get-master-addr-by-name',
    'master',
    'masters',
    'replicas',
    'slaves',
    'sentinels',
    'get-primary-addr-by-name',
    'primary',
    'primaries',
  ].map((question) => `+sentinel|${question}`),
];
const PATTERN = { form: /^[^\s\p{Cc}]+$/u, rule: 'patterns without whitespace', example: 'orders:*' };
const COMMAND = {
  form: /^[+-]@?[a-z][\w.|-]*$/i,
  rule: 'commands or categories after + or -',
  example: '+@read',
};

/** Joins a user with its rules, and names its password for the hosts. */
export function accountOf({ name, password }: Login, rules: Rules): Account {
  return { name, rules, secret: { name: secretNameOf('user', name), secret: password, form: PASSWORD_FORM } };
}

/**
 * Translates the options of the user `name` to ACL rules.
 * @throws ValidationError for an entry that is not one rule, for the sentinels' channel, and for a limit
 *   on the writes of `default`
 */
export function rulesOf(subject: ErrorSubject, name: string, options: ValkeyUserOptions): Rules {
  const { keys = ['*'] } = options;
  assertEntries(subject, `keys of user ${name}`, keys, PATTERN);
  const { commands = ['+@all', ...HARMLESS, ...(keys.includes('*') ? FOR_FRAMEWORKS : [])] } = options;
  assertEntries(subject, `commands of user ${name}`, commands, COMMAND);
  const { channels = keys.includes('*') && !areRestricted(commands) ? ['*'] : [] } = options;
  assertEntries(subject, `channels of user ${name}`, channels, PATTERN);
  const wide = channels.find((pattern) => pattern !== '*' && coversSentinelChannel(pattern));
  if (wide !== undefined) {
    throw new ValidationError(
      subject,
      `channels of user ${name} must not cover ${SENTINEL_CHANNEL}, which controls the sentinels, got "${wide}": write e.g. events:*, or * for all others`,
    );
  }
  if (name === DEFAULT_USER) assertReplays(subject, keys, commands);
  // Valkey rejects a pattern after `*`.
  const keyRules = (keys.includes('*') ? ['*'] : keys).map((pattern) => `~${pattern}`);
  const channelRules = channels.includes('*') ? ALL_CHANNELS : channels.map((pattern) => `&${pattern}`);
  const replaying = name === DEFAULT_USER ? AOF_REPLAY_RULES : [];
  return {
    server: [...keyRules, ...channelRules, '+@connection', ...HARMLESS, ...commands, ...replaying],
    sentinel: ASKING_SENTINELS,
  };
}

/** Whether the rules deny more than the dangerous commands. */
function areRestricted([first, ...others]: readonly string[]): boolean {
  return first !== '+@all' || others.some((rule) => rule.startsWith('-') && rule !== '-@dangerous');
}

/** A start replays transactions as the user `default`, and drops the commands that this user may not run. */
function assertReplays(subject: ErrorSubject, keys: readonly string[], commands: readonly string[]): void {
  const narrows = areRestricted(commands);
  if (keys.includes('*') && !narrows) return;
  throw new ValidationError(
    subject,
    `user default must have all keys and commands but -@dangerous, since a start replays writes under its name, got ${JSON.stringify(narrows ? commands : keys)}: leave the option out, or give the client a user name`,
  );
}

function assertEntries(
  subject: ErrorSubject,
  option: string,
  entries: readonly unknown[],
  { form, rule, example }: typeof PATTERN,
): void {
  for (const entry of entries) {
    if (typeof entry !== 'string' || !form.test(entry)) {
      // The rule `>text` sets a password.
      const got = typeof entry === 'string' ? JSON.stringify(entry.replace(/>.+/s, '>…')) : kindOf(entry);
      throw new ValidationError(subject, `${option} must be ${rule}, got ${got}: write e.g. ${example}`);
    }
    assertNoPlaceholder(subject, entry);
  }
}

/** Treats a class such as `[a-z]` as matching any character. */
function coversSentinelChannel(pattern: string): boolean {
  const source = pattern.replace(/\*+|\?|\[(?:\\.|[^\]])*\]?|\\?(.)/g, (part, literal?: string) => {
    if (literal !== undefined) return literal.replace(/\W/, '\\$&');
    return part.startsWith('*') ? '.*' : '.';
  });
  return new RegExp(`^${source}$`).test(SENTINEL_CHANNEL);
}
