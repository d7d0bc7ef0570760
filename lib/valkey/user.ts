import { ErrorSubject, ValidationError } from '../core/model/errors';
import { kindOf } from '../core/model/option-kinds';
import { assertNoPlaceholder, ISecret, NamedSecret } from '../core/model/secret';
import { SecretForm } from '../core/model/secret-form';
import { secretNameOf } from '../core/model/secret-name';
import { ValkeyRole } from './ports';

/** The user as whom servers and sentinels log in to each other. */
export const INNER_USER = 'inner';
/** The user as whom proxies look for the primary. */
export const PROBE_USER = 'probe';

/** Settings of a user. Every user may log in, `PING`, `WAIT`, and ask the sentinels for the primary. */
export interface ValkeyUserOptions {
  /** Letters, digits and punctuation of ASCII, without blanks. @default a generated password */
  readonly password?: ISecret;
  /** Patterns of the keys that the user may touch, e.g. `orders:*`. @default ['*'] */
  readonly keys?: readonly string[];
  /**
   * Patterns of the channels that the user may publish and subscribe to, e.g. `events:*`.
   * A pattern that covers the sentinels' channel, such as `*`, is refused.
   * @default none
   */
  readonly channels?: readonly string[];
  /**
   * ACL rules for commands and categories, in order, e.g. `['+@read', '-keys']`.
   * @default ['+@all', '-@dangerous', '+info', '+role']
   */
  readonly commands?: readonly string[];
}

/** A declared user. */
export interface ValkeyUser {
  readonly name: string;
  /** The password, given or generated. */
  readonly password: ISecret;
}

/** ACL rules on servers and on sentinels. Without rules for a program, the user does not exist there. */
export type Rules = Readonly<Record<ValkeyRole, readonly string[]>>;

/** A user as the hosts get it. */
export interface Account {
  readonly name: string;
  readonly secret: NamedSecret;
  readonly rules: Rules;
}

const EVERYTHING = ['~*', '&*', '+@all'];
/** Rules of the administrator. */
export const ADMINISTRATOR_RULES: Rules = { server: EVERYTHING, sentinel: EVERYTHING };

/** An ACL file has no quoting. */
const PASSWORD_FORM: SecretForm = { pattern: '[!-~]+', rule: 'must be printable ASCII without blanks' };
/** Whoever publishes here tells the sentinels who the primary is. */
const SENTINEL_CHANNEL = '__sentinel__:hello';
/** Client libraries ask `INFO` and `ROLE` when they connect. */
const HARMLESS = ['-@dangerous', '+info', '+role'];
const ASKING_SENTINELS = [
  '&*',
  '+@connection',
  ...HARMLESS,
  ...['subscribe', 'unsubscribe', 'psubscribe', 'punsubscribe'].map((command) => `+${command}`),
  ...['get-master-addr-by-name', 'master', 'masters', 'replicas', 'slaves', 'sentinels'].map(
    (question) => `+sentinel|${question}`,
  ),
];
const PATTERN = { form: /^[^\s\p{Cc}]+$/u, rule: 'patterns without blanks', example: 'orders:*' };
const COMMAND = {
  form: /^[+-]@?[a-z][\w.|-]*$/i,
  rule: 'commands or categories after + or -',
  example: '+@read',
};

/** Joins a user with its rules, and names its password for the hosts. */
export function accountOf({ name, password }: ValkeyUser, rules: Rules): Account {
  return { name, rules, secret: { name: secretNameOf('user', name), secret: password, form: PASSWORD_FORM } };
}

/** @throws ValidationError for a name that an ACL file could not carry, or that the library uses */
export function assertUserName(subject: ErrorSubject, name: string): void {
  if (typeof name !== 'string' || !/^[A-Za-z0-9][\w.@-]{0,127}$/.test(name)) {
    throw new ValidationError(
      subject,
      `user must be at most 128 letters, digits and ._@-, with a letter or digit first, got ${JSON.stringify(name)}`,
    );
  }
  if (!['default', INNER_USER, PROBE_USER].includes(name)) return;
  throw new ValidationError(
    subject,
    `user must not be one of the servers' own, got "${name}": choose another name`,
  );
}

/**
 * Translates the options of the user `name` to ACL rules.
 * @throws ValidationError for an entry that is not one rule, and for the sentinels' channel
 */
export function rulesOf(subject: ErrorSubject, name: string, options: ValkeyUserOptions): Rules {
  const { keys = ['*'], channels = [], commands = ['+@all', ...HARMLESS] } = options;
  assertEntries(subject, `keys of user ${name}`, keys, PATTERN);
  assertEntries(subject, `channels of user ${name}`, channels, PATTERN);
  assertEntries(subject, `commands of user ${name}`, commands, COMMAND);
  const wide = channels.find(coversSentinelChannel);
  if (wide !== undefined) {
    throw new ValidationError(
      subject,
      `channels of user ${name} must not cover ${SENTINEL_CHANNEL}, which steers the sentinels, got "${wide}": write e.g. events:*`,
    );
  }
  // Valkey refuses a pattern after `*`.
  const keyRules = (keys.includes('*') ? ['*'] : keys).map((pattern) => `~${pattern}`);
  const channelRules = channels.map((pattern) => `&${pattern}`);
  return {
    server: [...keyRules, ...channelRules, '+@connection', ...HARMLESS, ...commands],
    sentinel: ASKING_SENTINELS,
  };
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

/** Takes a class such as `[a-z]` for any character. */
function coversSentinelChannel(pattern: string): boolean {
  const source = pattern.replace(/\*+|\?|\[(?:\\.|[^\]])*\]?|\\?(.)/g, (part, literal?: string) => {
    if (literal !== undefined) return literal.replace(/\W/, '\\$&');
    return part.startsWith('*') ? '.*' : '.';
  });
  return new RegExp(`^${source}$`).test(SENTINEL_CHANNEL);
}
