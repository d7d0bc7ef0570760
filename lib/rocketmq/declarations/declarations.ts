import { valueOf } from '../../core/config/given-properties';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { Login } from '../../core/model/secrets/login';
import { ISecret, NamedSecret } from '../../core/model/secrets/secret';
import { secretNameOf } from '../../core/model/secrets/secret-name';
import { ServerSettings } from '../config/server-settings';
import {
  AclRule,
  aclRules,
  mergeRulesByResource,
  Permissions,
  RocketMqAclOptions,
  withRouteOfNewTopics,
} from './acl';
import {
  ConsumerGroupDeclaration,
  consumerGroupDeclaration,
  RocketMqConsumerGroupAlarm,
  RocketMqConsumerGroupOptions,
} from './consumer-group';
import { findReaders } from './readers';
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

  public listTopicNames(): readonly string[] {
    return [...this.topics.keys()];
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

  /** Lists the users that `addUser` has declared, without the administrator. */
  public limitedUsers(): readonly string[] {
    return [...this.users.values()].filter(({ kind }) => kind === 'Normal').map(({ name }) => name);
  }

  /** Warns about topics and consumer groups that clients are meant to use, but that nobody can create. */
  public listCreationWarnings(): readonly string[] {
    return [...this.#listTopicWarnings(), ...this.#listGroupWarnings()];
  }

  /** Lists the consumer groups, with those that clients would otherwise create unordered. */
  #listConsumerGroups(): readonly object[] {
    const fifoTopics = [...this.topics.values()]
      .filter(({ type }) => type === 'FIFO')
      .map(({ name }) => name);
    const readers = findReaders([...this.rules, ...this.grants], fifoTopics, [...this.consumerGroups.keys()]);
    const names = new Set([
      ...this.consumerGroups.keys(),
      ...(this.settings.clientsMakeGroups ? readers.keys() : []),
    ]);
    return [...names].map((name) => ({
      ...(this.consumerGroups.get(name) ?? { name }),
      fifoTopics: readers.get(name),
    }));
  }

  /** Renders the declared topics that the grants let each declared consumer group read. */
  public renderReaders(): string {
    const groups = [...this.consumerGroups.keys()];
    const readers = findReaders([...this.rules, ...this.grants], [...this.topics.keys()], groups);
    return `${JSON.stringify(Object.fromEntries(readers))}\n`;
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
      consumerGroups: this.#listConsumerGroups(),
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
