import { ValidationError } from '../../core/model/errors';
import { assertSecret, ISecret, NamedSecret } from '../../core/model/secrets/secret';
import { PermissionDefinition, TopicPermissionDefinition, UserDefinition } from '../config/definitions';
import { add, key } from './declared-items';
import { assertKnownText } from './entity-name';
import { MAX_PATTERN_BYTES, needsPcre, patternOfNames } from './pattern';
import {
  UserOptions,
  assertUserName,
  MATCH_NOTHING,
  permissionDefinitions,
  topicPermissionDefinition,
  userDefinition,
  userSecretName,
} from './user';

/** Names the permission that a grant gives on a queue or exchange. */
export type Right = 'write' | 'read';

/** A permission as it was declared, and the names that grants add to it. */
interface Permission extends Readonly<Record<Right, Set<string>>> {
  readonly declared: PermissionDefinition;
}

/** Collects users with their passwords, permissions and grants. */
export class Users {
  private readonly users = new Map<string, UserDefinition>();
  private readonly passwords = new Map<string, ISecret>();
  private readonly permissions = new Map<string, Permission>();
  private readonly vhosts = new Map<string, string[]>();
  private readonly topicPermissions = new Map<string, TopicPermissionDefinition>();

  public constructor(
    private readonly subjectOf: (user: string) => string,
    private readonly assertVhost: (subject: string, vhost: string) => void,
  ) {}

  /**
   * Adds a user.
   * @param generate generates the password if the options have none
   * @throws ValidationError for a bad option, a bad or repeated name, or an undeclared vhost
   */
  public add(name: string, options: UserOptions, generate?: () => ISecret): void {
    const subject = this.subjectOf(name);
    const user = userDefinition(subject, name, options);
    const needsPassword = user.password !== undefined;
    if (needsPassword && generate === undefined) assertSecret(subject, 'password', options.password);
    const permissions = permissionDefinitions(subject, name, options.permissions ?? []);
    const topics = (options.topicPermissions ?? []).map((each) =>
      topicPermissionDefinition(subject, name, each),
    );
    for (const { vhost } of [...permissions, ...topics]) this.assertVhost(subject, vhost);
    add(subject, this.users, name, user);
    for (const permission of permissions) this.addPermission(permission);
    for (const topic of topics) this.addTopicPermission(topic);
    const password = needsPassword ? (options.password ?? generate?.()) : undefined;
    if (password !== undefined) this.passwords.set(name, password);
  }

  /**
   * Adds a checked user.
   * @param secret fills the placeholder of its password or of its hash
   */
  public keep(user: UserDefinition, secret: ISecret | undefined): void {
    add(this.subjectOf(user.name), this.users, user.name, user);
    if (secret !== undefined) this.passwords.set(user.name, secret);
  }

  public has(user: string): boolean {
    return this.users.has(user);
  }

  /**
   * Adds one name to a permission of a declared user.
   * @throws ValidationError for a name or pattern that is known only at apply
   */
  public grant(user: string, vhost: string, kind: Right, name: string): void {
    const subject = this.subjectOf(user);
    assertKnownText(subject, 'the name in a grant', name, 'its special characters must be escaped');
    const permission = this.permissions.get(key(vhost, user));
    if (permission === undefined) {
      this.addPermission({
        user,
        vhost,
        configure: MATCH_NOTHING,
        write: MATCH_NOTHING,
        read: MATCH_NOTHING,
      });
      this.grant(user, vhost, kind, name);
      return;
    }
    assertKnownText(subject, kind, permission.declared[kind], 'a grant is joined to it');
    permission[kind].add(name);
  }

  /** Returns whether the user was added without any password. */
  public isPasswordless(user: string): boolean {
    return this.users.get(user)?.password_hash === '';
  }

  public password(user: string): ISecret | undefined {
    return this.users.get(user)?.password === undefined ? undefined : this.passwords.get(user);
  }

  /** Returns the permission of a user in a vhost, and its grants. */
  public permission(user: string, vhost: string): Permission | undefined {
    return this.permissions.get(key(vhost, user));
  }

  /** Lists the vhosts in which a user has permissions. */
  public vhostsOf(user: string): readonly string[] {
    return this.vhosts.get(user) ?? [];
  }

  public list(): readonly UserDefinition[] {
    return [...this.users.values()];
  }

  public permissionList(): readonly PermissionDefinition[] {
    return [...this.permissions.values()].map(withGrants);
  }

  public topicPermissionList(): readonly TopicPermissionDefinition[] {
    return [...this.topicPermissions.values()];
  }

  /** Lists the passwords under the names that the definitions have for them. */
  public secrets(): readonly NamedSecret[] {
    return [...this.passwords].map(([user, secret]) => ({ name: userSecretName(user), secret }));
  }

  /** @throws ValidationError for a name that the administrator cannot have */
  public assertAdministrator(subject: string, name: string): void {
    assertUserName(subject, name);
    if (name.includes(':')) {
      throw new ValidationError(
        subject,
        'name must not contain a colon: HTTP authentication uses it to separate the password',
      );
    }
    if (this.users.has(name)) {
      throw new ValidationError(subject, 'name is already used by a declared user: choose another one');
    }
  }

  /** Adds a checked permission. @throws ValidationError for an undeclared vhost, or a repeat */
  public addPermission(declared: PermissionDefinition): void {
    const { user, vhost } = declared;
    this.assertVhost(this.subjectOf(user), vhost);
    add(`${this.subjectOf(user)}: permission in "${vhost}"`, this.permissions, key(vhost, user), {
      declared,
      write: new Set<string>(),
      read: new Set<string>(),
    });
    this.vhosts.set(user, [...this.vhostsOf(user), vhost]);
  }

  /** Adds a checked topic permission. @throws ValidationError for an undeclared vhost, or a repeat */
  public addTopicPermission(permission: TopicPermissionDefinition): void {
    const { user, vhost, exchange } = permission;
    this.assertVhost(this.subjectOf(user), vhost);
    const id = key(vhost, user, exchange);
    if (this.topicPermissions.has(id)) {
      throw new ValidationError(
        this.subjectOf(user),
        `topicPermissions must name an exchange once, got "${exchange}" twice: join the patterns`,
      );
    }
    this.topicPermissions.set(id, permission);
  }
}

function withGrants({ declared, write, read }: Permission): PermissionDefinition {
  return {
    ...declared,
    write: addNamesToPattern(declared.write, write),
    read: addNamesToPattern(declared.read, read),
  };
}

/** Adds names to a pattern. A broker reads an empty pattern as `^$`, but an empty alternative matches all. */
function addNamesToPattern(pattern: string, names: ReadonlySet<string>): string {
  if (names.size === 0) return pattern;
  // An inline option such as `(?i)` ends with its group.
  const alternative = needsPcre(pattern) ? `(?:${pattern})|` : `${pattern}|`;
  const head = pattern === MATCH_NOTHING || pattern === '' ? '' : alternative;
  return head + patternOfNames([...names].sort(), MAX_PATTERN_BYTES - Buffer.byteLength(head));
}
