import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { Login } from '../../core/model/secrets/login';
import { NamedSecret } from '../../core/model/secrets/secret';
import { nearest } from '../../core/model/text/nearest';
import { findSessionMs } from '../config/server-properties';
import { flushDefaultOf, leavesFlushUnset } from '../config/log-defaults';
import { KafkaSettings } from '../settings';
import { AclRule } from './acl';
import { DEFAULT_PARTITIONS, KafkaTopicAlarm, replicasOf, TopicDeclaration } from './topic';
import { KafkaQuota, KafkaUserOptions, passwordNameOf, PLAIN_PASSWORD_FORM, quotaValues } from './user';

interface UserDeclaration extends Login {
  readonly quota: ReturnType<typeof quotaValues>;
  readonly saslPlain: boolean;
}

/** Collects the declarations of a cluster, in the order in which they are added. */
export class KafkaDeclarations {
  /** Counts the replicas of all topics. */
  public replicas = 0;
  /** Thresholds by topic. The nodes do not get them. */
  public readonly alarms = new Map<string, KafkaTopicAlarm>();
  /** Topics by their names with underscores for dots. Kafka's metrics cannot tell the two apart. */
  private readonly topics = new Map<string, TopicDeclaration>();
  private readonly users = new Map<string, UserDeclaration>();
  private readonly rules = new Map<string, AclRule[]>();
  private readonly defaultQuota: UserDeclaration['quota'];

  public constructor(
    private readonly subject: ErrorSubject,
    public readonly settings: KafkaSettings,
    defaultQuota: KafkaQuota | undefined,
  ) {
    this.defaultQuota = quotaValues(subject, 'defaultQuota', defaultQuota);
  }

  public get topicCount(): number {
    return this.topics.size;
  }

  public listTopics(): readonly TopicDeclaration[] {
    return [...this.topics.values()];
  }

  public listTopicsWithPartitions(): readonly string[] {
    return this.listTopics().flatMap(({ name, partitions }) => (partitions === undefined ? [] : name));
  }

  /** @throws ValidationError for a name that is taken */
  public addTopic(topic: TopicDeclaration, alarm?: KafkaTopicAlarm): void {
    const key = topic.name.replaceAll('.', '_');
    const other = this.topics.get(key)?.name;
    if (other === topic.name)
      throw new ValidationError(this.subject, `topic "${other}" is declared twice: keep one`);
    if (other !== undefined) {
      throw new ValidationError(
        this.subject,
        `topics must differ in more than . and _, got "${other}" and "${topic.name}": rename one`,
      );
    }
    this.topics.set(key, topic);
    if (alarm !== undefined) this.alarms.set(topic.name, { ...alarm });
    this.replicas += replicasOf(topic, this.settings);
  }

  /** @throws ValidationError for a bad quota, or PLAIN without TLS */
  public addUser(user: Login, { quota, saslPlain = false }: KafkaUserOptions = {}): void {
    if (saslPlain && this.settings.tls === undefined) {
      throw new ValidationError(
        this.subject,
        `saslPlain needs tls, since PLAIN sends the password itself, got it for user ${user.name}: set tls`,
      );
    }
    this.users.set(user.name, { ...user, saslPlain, quota: quotaValues(this.subject, 'quota', quota) });
  }

  /** Names the users who may authenticate with PLAIN. Sorts them, so that their order restarts nothing. */
  public plainUsers(): readonly string[] {
    return [...this.users.values()].flatMap(({ name, saslPlain }) => (saslPlain ? [name] : [])).sort();
  }

  public addRules(user: string, rules: readonly AclRule[]): void {
    this.rules.getOrInsert(user, []).push(...rules);
  }

  /** Warns if clients may create topics, but no user besides the administrator has the permission. */
  public listCreationWarnings(): readonly string[] {
    const mayCreate = [...this.rules.values()]
      .flat()
      .some(
        ([effect, resource, , ...operations]) =>
          effect === 'allow' &&
          ['topic', 'cluster'].includes(resource) &&
          (operations.includes('Create') || operations.includes('All')),
      );
    if (!this.settings.clientsMakeTopics || this.users.size === 1 || mayCreate) return [];
    return [
      'clients may create topics, but only the administrator has the permission: give a user Create on ' +
        "names such as 'orders-*' with addAcl (users.NAME.acls in YAML)",
    ];
  }

  /** Lists the passwords under their names on the nodes. */
  public secrets(): readonly NamedSecret[] {
    return [...this.users.values()].map(({ name, password, saslPlain }) => ({
      name: passwordNameOf(name),
      secret: password,
      ...(saslPlain ? { form: PLAIN_PASSWORD_FORM } : {}),
    }));
  }

  /**
   * Renders all declarations as JSON for the nodes.
   * @throws ValidationError for a rule of a user who is not declared, or of the administrator
   */
  public render(): string {
    for (const user of this.rules.keys()) this.assertLimitable(user);
    const users = [...this.users.values()].map(({ name, quota }) => ({
      name,
      secret: passwordNameOf(name),
      quota,
      rules: this.rules.get(name) ?? [],
    }));
    return this.renderWith({ defaultQuota: this.defaultQuota, users });
  }

  /** Renders what a check of the topics reads. */
  public renderTopics(): string {
    return this.renderWith({});
  }

  private renderWith(accounts: object): string {
    const { replicationFactor, minInSyncReplicas, rebalance, version, properties } = this.settings;
    const declared = {
      series: version.line,
      partitions: DEFAULT_PARTITIONS,
      replicationFactor,
      minInSyncReplicas,
      rebalance,
      sessionSeconds: findSessionMs(this.settings) / 1000,
      // A deploy reverts configs that were set by hand and override one of these.
      properties: {
        'unclean.leader.election.enable': 'false',
        ...flushDefaultOf(this.settings),
        ...Object.fromEntries(properties.broker.map(({ name, value }) => [name, value.trim()])),
      },
      ...accounts,
      topics: this.listTopics().map((topic) =>
        topic.replicationFactor === 1 && leavesFlushUnset(this.settings)
          ? { ...topic, flushes: true }
          : topic,
      ),
    };
    return `${JSON.stringify(declared, null, 2)}\n`;
  }

  private assertLimitable(user: string): void {
    if (user === this.settings.administratorName) {
      throw new ValidationError(
        this.subject,
        `ACLs have no effect on the administrator ${user}, who has all permissions: remove the rule`,
      );
    }
    if (this.users.has(user)) return;
    const meant = nearest(user, [...this.users.keys()]);
    throw new ValidationError(
      this.subject,
      `a rule must be for a declared user, got "${user}": ${meant === undefined ? 'call addUser' : `did you mean ${meant}?`}`,
    );
  }
}
