import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { REQUIRED_OBJECT } from '../../core/model/options/option-kinds';
import { assertKind, assertOptions, omitUndefined } from '../../core/model/options/options';
import { assertSecret, ISecret, secretPlaceholder } from '../../core/model/secrets/secret';
import { secretNameOf } from '../../core/model/secrets/secret-name';
import { PermissionDefinition, TopicPermissionDefinition, UserDefinition } from '../config/definitions';
import { OPTIONS } from '../options.generated';
import { assertEntityName, assertKnownName, assertTag } from './entity-name';
import { renderUserLimits, UserLimits } from './limits';
import { assertPattern, NamePattern, patternText } from './pattern';
import { IVhost, resolveVhost } from './vhost';

/** Tags that the management plugin knows. Your own authorisation back end may use other tags. */
export type UserTag = 'administrator' | 'monitoring' | 'policymaker' | 'management' | 'impersonator';

const TAGS: readonly UserTag[] = ['administrator', 'monitoring', 'policymaker', 'management', 'impersonator'];

/**
 * Permissions of a user in one vhost. Each chooses exchanges and queues by a regular expression, or by name:
 * `{ names: ['jobs.v1'] }`.
 */
export interface PermissionOptions {
  /** Vhost in which the permissions apply. @default '/' */
  readonly vhost?: IVhost | string;
  /** Names that the user may declare and delete. @default none */
  readonly configure?: NamePattern;
  /** Names that the user may publish to, or make the destination of a binding. @default none */
  readonly write?: NamePattern;
  /** Names that the user may consume from, or make the source of a binding. @default none */
  readonly read?: NamePattern;
}

/**
 * Routing keys that a user may use on one topic exchange. Each is a regular expression, in which the broker
 * fills in `{username}`, `{vhost}` and MQTT's `{client_id}`. The user also needs access to the exchange.
 */
export interface TopicPermissionOptions {
  /** Vhost of the exchange. @default '/' */
  readonly vhost?: IVhost | string;
  /** A topic exchange. @default 'amq.topic', which MQTT and STOMP use */
  readonly exchange?: string;
  /** Routing keys that the user may publish with. @default none */
  readonly write?: string;
  /** Routing keys that the user may bind or subscribe with. @default none */
  readonly read?: string;
}

/** Settings of a user. */
export interface UserOptions {
  /** Password as a secret. Plain text is rejected. @default a generated one */
  readonly password?: ISecret;
  /** Gives the user no password. It logs in with a client certificate (EXTERNAL). @default false */
  readonly passwordless?: boolean;
  /** At most one entry per exchange. @default none: every routing key is allowed */
  readonly topicPermissions?: readonly TopicPermissionOptions[];
  /** Roles of the user. @default none: the user cannot log in to the management UI */
  readonly tags?: readonly (UserTag | (string & {}))[];
  /** At most one entry per vhost. @default none: the user can do nothing */
  readonly permissions?: readonly PermissionOptions[];
  /** Limits of connections and channels. @default none */
  readonly limits?: UserLimits;
}

/** Matches no name: names are not empty. */
export const MATCH_NOTHING = '^$';

/** Variables of a topic permission. Source: "Topic Authorisation" in RabbitMQ's documentation. */
const TOPIC_VARIABLES = /\{(username|vhost|client_id)\}/g;

/**
 * Checks a user and returns its definition.
 * @throws ValidationError for a bad name or tag, `guest`, or a password that is not a secret
 */
export function userDefinition(subject: ErrorSubject, name: string, options: UserOptions): UserDefinition {
  assertOptions(subject, options, OPTIONS.UserOptions);
  assertUserName(subject, name);
  assertKnownName(subject, 'name', name);
  const { password, passwordless = false } = options;
  if (password !== undefined) assertSecret(subject, 'password', password);
  if (password !== undefined && passwordless) {
    throw new ValidationError(subject, 'a passwordless user has no password, got both: keep one of the two');
  }
  for (const tag of options.tags ?? []) {
    assertTag(subject, tag);
    const known = TAGS.find((candidate) => candidate === tag.trim().toLowerCase());
    if (known !== undefined && known !== tag) {
      throw new ValidationError(subject, `tag must be spelt as RabbitMQ does, got "${tag}": use ${known}`);
    }
  }
  return {
    name,
    // No password matches an empty hash.
    ...(passwordless ? { password_hash: '' } : { password: secretPlaceholder(userSecretName(name), 'json') }),
    tags: [...(options.tags ?? [])],
    ...omitUndefined({ limits: renderUserLimits(subject, options.limits) }),
  };
}

/** Checks the name of a user. @throws ValidationError for a name that the broker rejects, or `guest` */
export function assertUserName(subject: ErrorSubject, name: string): void {
  assertEntityName(subject, 'name', name);
  if (name === 'guest') {
    throw new ValidationError(
      subject,
      'name must not be "guest", the well-known default user: choose another name',
    );
  }
}

/**
 * Checks the permissions of a user and returns their definitions.
 * @throws ValidationError for a pattern that is not a regular expression, or two entries for one vhost
 */
export function permissionDefinitions(
  subject: ErrorSubject,
  user: string,
  permissions: readonly PermissionOptions[],
): readonly PermissionDefinition[] {
  const seen = new Set<string>();
  return permissions.map((permission) => {
    assertOptions(subject, permission, OPTIONS.PermissionOptions, 'permissions');
    const vhost = resolveVhost(subject, permission.vhost);
    if (seen.has(vhost)) {
      throw new ValidationError(
        subject,
        `permissions must name a vhost once, got "${vhost}" twice: join the patterns`,
      );
    }
    seen.add(vhost);
    const { configure = MATCH_NOTHING, write = MATCH_NOTHING, read = MATCH_NOTHING } = permission;
    return {
      user,
      vhost,
      configure: patternText(subject, 'configure', configure),
      write: patternText(subject, 'write', write),
      read: patternText(subject, 'read', read),
    };
  });
}

/** Checks a topic permission and returns its definition. @throws ValidationError for a bad pattern or name */
export function topicPermissionDefinition(
  subject: ErrorSubject,
  user: string,
  permission: TopicPermissionOptions,
): TopicPermissionDefinition {
  assertKind(subject, 'each of topicPermissions', REQUIRED_OBJECT, permission);
  assertOptions(subject, permission, OPTIONS.TopicPermissionOptions, 'topicPermissions');
  const { exchange = 'amq.topic', write = MATCH_NOTHING, read = MATCH_NOTHING } = permission;
  assertEntityName(subject, 'exchange', exchange);
  for (const [what, pattern] of Object.entries({ write, read }))
    assertPattern(subject, what, pattern.replace(TOPIC_VARIABLES, '$1'));
  return { user, vhost: resolveVhost(subject, permission.vhost), exchange, write, read };
}

/** Returns the name under which nodes know a user's password. See `secretNameOf`. */
export function userSecretName(user: string): string {
  return secretNameOf('user', user);
}
