import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { nearest } from '../../core/model/nearest';
import { NamedSecret } from '../../core/model/secret';
import { secretNameOf } from '../../core/model/secret-name';
import { KafkaSettings } from '../settings';
import { AclRule } from './acl';
import { TopicDeclaration } from './topic';
import { KafkaQuota, KafkaUser, quotaValues } from './user';

interface UserDeclaration extends KafkaUser {
  readonly quota: ReturnType<typeof quotaValues>;
}

/** Collects the declarations of a cluster, in the order in which they are added. */
export class KafkaDeclarations {
  /** Topics by their names with underscores for dots. Kafka's metrics cannot tell the two apart. */
  private readonly topics = new Map<string, TopicDeclaration>();
  private readonly users = new Map<string, UserDeclaration>();
  private readonly rules = new Map<string, AclRule[]>();
  private readonly defaultQuota: UserDeclaration['quota'];

  public constructor(
    private readonly subject: ErrorSubject,
    private readonly settings: KafkaSettings,
    defaultQuota: KafkaQuota | undefined,
  ) {
    this.defaultQuota = quotaValues(subject, 'defaultQuota', defaultQuota);
  }

  /** @throws ValidationError for a name that is taken */
  public addTopic(topic: TopicDeclaration): void {
    const key = topic.name.replaceAll('.', '_');
    const other = this.topics.get(key)?.name;
    if (other === topic.name) throw this.declaredTwice('topic', other);
    if (other !== undefined) {
      throw new ValidationError(
        this.subject,
        `topics must differ in more than . and _, got "${other}" and "${topic.name}": rename one`,
      );
    }
    this.topics.set(key, topic);
  }

  /** @throws ValidationError for a bad quota, or a name that is taken */
  public addUser(user: KafkaUser, quota?: KafkaQuota): void {
    if (this.users.has(user.name)) throw this.declaredTwice('user', user.name);
    this.users.set(user.name, { ...user, quota: quotaValues(this.subject, 'quota', quota) });
  }

  public addRules(user: string, rules: readonly AclRule[]): void {
    const own = this.rules.get(user) ?? [];
    own.push(...rules);
    this.rules.set(user, own);
  }

  /** Lists the passwords under their names on the nodes. */
  public secrets(): readonly NamedSecret[] {
    return [...this.users.values()].map(({ name, password }) => ({
      name: secretNameOf('user', name),
      secret: password,
    }));
  }

  /**
   * Renders all declarations as JSON for the nodes.
   * @throws ValidationError for a rule of a user who is not declared, or of the administrator
   */
  public render(): string {
    for (const user of this.rules.keys()) this.assertLimitable(user);
    const { replicationFactor, minInSyncReplicas, rebalance } = this.settings;
    const users = [...this.users.values()].map(({ name, quota }) => ({
      name,
      secret: secretNameOf('user', name),
      quota,
      rules: this.rules.get(name) ?? [],
    }));
    const declared = {
      replicationFactor,
      minInSyncReplicas,
      rebalance,
      defaultQuota: this.defaultQuota,
      users,
      topics: [...this.topics.values()],
    };
    return `${JSON.stringify(declared, null, 2)}\n`;
  }

  private assertLimitable(user: string): void {
    if (user === this.settings.administratorName) {
      throw new ValidationError(
        this.subject,
        `a rule must be for another user than ${user}, who may do everything: remove the rule`,
      );
    }
    if (this.users.has(user)) return;
    const meant = nearest(user, [...this.users.keys()]);
    throw new ValidationError(
      this.subject,
      `a rule must be for a declared user, got "${user}": ${meant === undefined ? 'call addUser' : `did you mean ${meant}?`}`,
    );
  }

  private declaredTwice(what: string, name: string): ValidationError {
    return new ValidationError(this.subject, `${what} "${name}" is declared twice: keep one`);
  }
}
