import { valueOf } from '../../core/config/given-properties';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { Login } from '../../core/model/secrets/login';
import { ISecret, NamedSecret } from '../../core/model/secrets/secret';
import { secretNameOf } from '../../core/model/secrets/secret-name';
import { ServerSettings } from '../config/server-settings';
import { AclRule, aclRules, mergeRulesByResource, RocketMqAclOptions, withRouteOfNewTopics } from './acl';
import {
  ConsumerGroupDeclaration,
  consumerGroupDeclaration,
  RocketMqConsumerGroupAlarm,
  RocketMqConsumerGroupOptions,
} from './consumer-group';
import { RocketMqTopicOptions, TopicDeclaration, topicDeclaration } from './topic';

/** Settings of a user. */
export interface RocketMqUserOptions {
  /** Password of the user, never as plain text. Without it, one is generated. */
  readonly password?: ISecret;
}

interface User extends Login {
  /** `Super` may do everything. */
  readonly kind: 'Super' | 'Normal';
}

/** The broker properties that the nodes compare with the running brokers. */
interface ComparedSettings {
  readonly retention: Readonly<Record<string, string>>;
  readonly durability: Readonly<Record<string, string | null>>;
}

interface Permissions {
  readonly user: string;
  readonly rules: readonly AclRule[];
}

/** Collects the declarations of a cluster, in the order in which they are added. */
export class RocketMqDeclarations {
  /** Thresholds by consumer group. The nodes do not get them. */
  public readonly alarms = new Map<string, RocketMqConsumerGroupAlarm>();
  private readonly topics = new Map<string, TopicDeclaration>();
  private readonly consumerGroups = new Map<string, ConsumerGroupDeclaration>();
  private readonly users = new Map<string, User>();
  private readonly rules: Permissions[] = [];
  private readonly grants: Permissions[] = [];

  /** @param serversTopics topics that the brokers of the cluster create for themselves */
  public constructor(
    private readonly subject: ErrorSubject,
    private readonly serversTopics: readonly string[],
    private readonly settings: Pick<
      ServerSettings,
      'clientsMakeTopics' | 'clientsMakeGroups' | 'brokerProperties'
    >,
  ) {}

  public addTopic(name: string, options: RocketMqTopicOptions): void {
    this.assertNew('topic', name, this.topics);
    const topic = topicDeclaration(this.subject, name, options, this.serversTopics);
    const mixed = valueOf(this.settings.brokerProperties, 'enableMixedMessageType') ?? 'true';
    if (topic.type === 'MIXED' && mixed.toLowerCase() !== 'true') {
      throw new ValidationError(
        this.subject,
        `topic ${name} must have a type that the brokers take, got MIXED beside ` +
          `"enableMixedMessageType=${mixed}": leave out that property`,
      );
    }
    this.topics.set(name, topic);
  }

  public addConsumerGroup(name: string, options: RocketMqConsumerGroupOptions): void {
    this.assertNew('consumer group', name, this.consumerGroups);
    this.consumerGroups.set(name, consumerGroupDeclaration(this.subject, name, options));
    if (options.alarm !== undefined) this.alarms.set(name, { ...options.alarm });
  }

  /** @param kind `Super` for one with all permissions */
  public addUser(login: Login, kind: User['kind'] = 'Normal'): void {
    this.users.set(login.name, { ...login, kind });
  }

  public addAcl(user: string, options: RocketMqAclOptions): void {
    this.rules.push({ user, rules: aclRules(this.subject, user, options) });
  }

  /** Adds permissions that join those of other calls on the same resources. */
  public grant(user: string, options: RocketMqAclOptions): void {
    this.grants.push({ user, rules: aclRules(this.subject, user, options) });
  }

  /** Returns the first topic that takes messages of transactions. */
  public transactionTopic(): string | undefined {
    return [...this.topics.values()].find(({ type }) => type === 'TRANSACTION' || type === 'MIXED')?.name;
  }

  /** Lists the users that `addUser` has declared, without the administrator. */
  public limitedUsers(): readonly string[] {
    return [...this.users.values()].filter(({ kind }) => kind === 'Normal').map(({ name }) => name);
  }

  /** Warns about topics and consumer groups that clients are meant to use, but that nobody can create. */
  public listCreationWarnings(): readonly string[] {
    return [...this.#listTopicWarnings(), ...this.#listGroupWarnings()];
  }

  /** Warns about each consumer group that may read a FIFO topic, and does not say whether it is ordered. */
  public listOrderWarnings(): readonly string[] {
    const warnings = [...this.rules, ...this.grants].flatMap(({ rules }) => {
      const listNames = (kind: string): string[] =>
        rules
          .filter(({ resource, actions }) => resource.startsWith(`${kind}:`) && actions.includes('Sub'))
          .map(({ resource }) => resource.slice(kind.length + 1));
      const topics = listNames('Topic').filter((name) => this.topics.get(name)?.type === 'FIFO');
      const groups = listNames('Group')
        .flatMap((name) => this.consumerGroups.get(name) ?? [])
        .filter(({ ordered }) => ordered === undefined);
      return topics.flatMap((topic) =>
        groups.map(
          ({ name }) =>
            `consumer group ${name} gets the messages of FIFO topic ${topic} in any order: give the group ` +
            'ordered: true, or ordered: false if their order does not matter',
        ),
      );
    });
    return [...new Set(warnings)];
  }

  #listGroupWarnings(): readonly string[] {
    const granted = this.grants.flatMap(({ rules }) =>
      rules.flatMap(({ resource }) => /^Group:([^*]+)$/.exec(resource)?.[1] ?? []),
    );
    const missing = new Set(granted.filter((name) => !this.consumerGroups.has(name)));
    if (this.settings.clientsMakeGroups || missing.size === 0) return [];
    return [
      `consumers cannot join ${[...missing].join(', ')} unless the brokers have such a group already: ` +
        'declare it with addConsumerGroup (consumerGroups in YAML)',
    ];
  }

  #listTopicWarnings(): readonly string[] {
    const mayCreate = this.rules
      .flatMap(({ rules }) => rules)
      .some(({ resource, actions }) => {
        const [kind, name = ''] = resource.split(':');
        return kind === 'Topic' && actions.includes('Pub') && !this.topics.has(name);
      });
    if (!this.settings.clientsMakeTopics || this.limitedUsers().length === 0 || mayCreate) return [];
    return [
      'clients may create topics, but only the administrator may send to an undeclared one: give a user Pub on ' +
        "names such as 'orders-*' with addAcl (users.NAME.acls in YAML)",
    ];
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
   * @throws ValidationError for a rule of a user who is not declared, and for two rules on one resource
   */
  public render(settings: ComparedSettings): string {
    const users = [...this.users.values()].map(({ name, kind }) => ({
      name,
      kind,
      secret: secretNameOf('user', name),
      rules: this.rulesOf(name),
    }));
    const unknown = [...this.rules, ...this.grants].find(({ user }) => !this.users.has(user));
    if (unknown !== undefined) {
      throw new ValidationError(
        this.subject,
        `a rule is for user ${unknown.user}, who is not declared: add the user, or use ${[...this.users.keys()].join(', ')}`,
      );
    }
    const declared = {
      users,
      topics: [...this.topics.values()],
      consumerGroups: [...this.consumerGroups.values()],
      ...settings,
    };
    return `${JSON.stringify(declared, null, 2)}\n`;
  }

  private assertNew(what: string, name: string, taken: ReadonlyMap<string, unknown>): void {
    if (taken.has(name))
      throw new ValidationError(this.subject, `${what} "${name}" is declared twice: keep one`);
  }

  private rulesOf(name: string): readonly AclRule[] {
    const own = (all: readonly Permissions[]): readonly AclRule[] =>
      all.filter(({ user }) => user === name).flatMap((each) => each.rules);
    const rules = own(this.rules);
    const last = new Map(rules.map(({ resource }, index) => [resource, index]));
    const twice = rules.find(({ resource }, index) => last.get(resource) !== index);
    const all = mergeRulesByResource([...rules, ...own(this.grants)]);
    if (twice === undefined) return this.settings.clientsMakeTopics ? withRouteOfNewTopics(all) : all;
    throw new ValidationError(
      this.subject,
      `user ${name} has two rules for ${twice.resource}: write one with the actions of both`,
    );
  }
}
