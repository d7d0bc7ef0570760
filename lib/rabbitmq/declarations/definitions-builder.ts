import { cacheLastResult } from '../../core/model/cache-last-result';
import { ValidationError } from '../../core/model/errors';
import { REQUIRED_OBJECT } from '../../core/model/options/option-kinds';
import { assertKind, omitUndefined } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertOneOf } from '../../core/model/options/values';
import { ISecret, NamedSecret, secretPlaceholder } from '../../core/model/secrets/secret';
import {
  BindingDefinition,
  DefinitionsDocument,
  ExchangeDefinition,
  ParameterDefinition,
  PolicyDefinition,
  QueueDefinition,
  VhostDefinition,
} from '../config/definitions';
import { DEFAULT_PLUGINS, RabbitMqPlugin, withRequired } from '../service/plugins';
import { RabbitMqVersion } from '../versions/version';
import { assertBindable, bindingDefinition, bindingKey, BindingOptions } from './binding';
import { BrokerExchanges } from './broker-exchanges';
import { AdministratorDefinition, DefinitionsBuilderOptions } from './builder-options';
import { DeadLetters, withDeadLetters } from './dead-letters';
import { DeclarationHost, Declarations } from './declarations';
import { add, key, formatQuotedNames } from './declared-items';
import { withDefaultQueueType } from './default-queue-type';
import { exchangeDefinition, ExchangeOptions } from './exchange';
import { exchangeReferences } from './exchange-references';
import { assertQueueLimits, renderVhostLimits } from './limits';
import { Parameters } from './parameters';
import { needsPcre, patternMatches } from './pattern';
import { assertPatternLengths } from './pattern-lengths';
import { policyDefinition, PolicyOptions } from './policy';
import { Policies } from './policy-index';
import { assertApplied, assertMirrorable } from './policy-match';
import { queueDefinition, QueueOptions } from './queue';
import { declaredAlarm, DeclaredAlarm } from './queue-alarm';
import { shovelWait } from './shovel-wait';
import { UserOptions } from './user';
import { Users } from './users';
import {
  DEFAULT_VHOST,
  QUEUE_TYPES,
  QueueType,
  resolveVhost,
  vhostDefinition,
  VhostOptions,
  withDefaultVhost,
} from './vhost';

/**
 * Collects vhosts, users, policies, exchanges, queues and bindings. Rejects declarations that a broker could
 * not import or would silently ignore. The vhost `/` always exists.
 *
 * Add a vhost before its contents, and a binding after its exchange and queue. These references are checked
 * at once, unless a name is known only at apply. Dead letter and alternate exchanges may point at each other,
 * so `toDocument` checks them.
 */
export class DefinitionsBuilder implements Declarations {
  /** The users and their permissions. */
  public readonly users = new Users(
    (name) => this.subject('user', name),
    (subject, vhost) => {
      this.assertVhost(subject, vhost);
    },
  );
  /** The global parameters, and the runtime parameters other than declared links. */
  public readonly parameters = new Parameters((kind, name) => this.subject(kind, name));
  /** The exchanges, queues and policies of files. */
  public readonly imported = new Set<object>();
  /** The imported items that name an exchange that was also missing on the old brokers. */
  public readonly dangling = new Set<object>();
  /** Indexes the policies. They are only ever added, so their number shows a change. */
  private readonly indexPolicies = cacheLastResult<number, Policies>(() => new Policies(this.policyList()));
  /** The thresholds of queues. */
  public readonly alarms: DeclaredAlarm[] = [];
  private readonly vhosts = new Map<string, VhostDefinition>();
  private readonly policies = new Map<string, PolicyDefinition>();
  private readonly exchanges = new Map<string, ExchangeDefinition>();
  private readonly queues = new Map<string, QueueDefinition>();
  private readonly bindings = new Map<string, BindingDefinition>();
  private plugins: readonly RabbitMqPlugin[];
  private brokerExchanges: BrokerExchanges;
  private exchangeTypes: readonly string[] = [];
  private defaultVhostAdded = false;

  public constructor(
    private readonly version: RabbitMqVersion,
    public readonly options: DefinitionsBuilderOptions,
  ) {
    const { subject = 'definitions', defaultQueueType: type } = options;
    if (type !== undefined) assertOneOf(subject, 'defaultQueueType', type, QUEUE_TYPES);
    this.plugins = options.plugins ?? DEFAULT_PLUGINS;
    this.brokerExchanges = this.exchangesOfBroker();
    this.vhosts.set(DEFAULT_VHOST, vhostDefinition(this.subject('vhost', DEFAULT_VHOST), DEFAULT_VHOST, {}));
  }

  /** Adds a vhost, or the options of `/`. @throws ValidationError for a bad option or name, or a repeat */
  public addVhost(name: string, options: VhostOptions = {}): void {
    const subject = this.subject('vhost', name);
    const vhost = vhostDefinition(subject, name, options);
    const limits = renderVhostLimits(subject, name, options.limits);
    this.keepVhost(vhost);
    if (limits !== undefined) this.parameters.keep(limits, []);
  }

  /** Adds a checked vhost, as the other `keep` methods do for their kinds. */
  public keepVhost(vhost: VhostDefinition): void {
    const { name } = vhost;
    if (this.hasVhostOptions(name) || name !== DEFAULT_VHOST)
      add(this.subject('vhost', name), this.vhosts, name, vhost);
    else this.vhosts.set(name, vhost);
    this.defaultVhostAdded ||= name === DEFAULT_VHOST;
  }

  /**
   * Adds a user.
   * @param generate generates the password if the options have none
   * @throws ValidationError as `addVhost` does, and for an undeclared vhost
   */
  public addUser(name: string, options: UserOptions, generate?: () => ISecret): void {
    this.options.assertUserName?.(name);
    this.users.add(name, options, generate);
  }

  /** Adds a policy. @throws ValidationError as `addVhost` does, and for an undeclared vhost */
  public addPolicy(name: string, options: PolicyOptions): void {
    this.keepPolicy(policyDefinition(this.subject('policy', name), this.host(), name, options));
  }

  public keepPolicy(policy: PolicyDefinition): void {
    this.keep('policy', this.policies, policy);
  }

  /** Adds an exchange. @throws ValidationError as `addVhost` does, and for an undeclared vhost */
  public addExchange(name: string, options: ExchangeOptions = {}): void {
    this.keepExchange(exchangeDefinition(this.subject('exchange', name), this.host(), name, options));
  }

  public keepExchange(exchange: ExchangeDefinition): void {
    this.keep('exchange', this.exchanges, exchange);
  }

  /** Adds a queue. @throws ValidationError as `addVhost` does, and for an undeclared vhost */
  public addQueue(name: string, options: QueueOptions = {}): void {
    const subject = this.subject('queue', name);
    assertKind(subject, 'options', REQUIRED_OBJECT, options);
    const follows = this.options.defaultQueueType !== undefined;
    const { type = follows ? this.defaultQueueType(resolveVhost(subject, options.vhost)) : undefined } =
      options;
    const queue = queueDefinition(subject, this.host(), name, { ...options, ...omitUndefined({ type }) });
    const alarms = options.alarm === undefined ? [] : [declaredAlarm(subject, queue, options.alarm)];
    this.keepQueue(queue);
    this.alarms.push(...alarms);
  }

  public keepQueue(queue: QueueDefinition): void {
    this.options.assertQueue?.(queue);
    this.keep('queue', this.queues, queue);
  }

  /** Sends the dead letters of a queue elsewhere. @throws ValidationError when it cannot have them */
  public setDeadLetters(vhost: string, name: string, deadLetters: DeadLetters): void {
    const subject = this.subject('queue', name);
    const queue = this.queue(vhost, name);
    if (queue === undefined) throw new ValidationError(subject, 'is not declared: call addQueue first');
    this.queues.set(key(vhost, name), withDeadLetters(subject, queue, deadLetters));
  }

  /** Adds a binding. @throws ValidationError for a bad option, an undeclared vhost or end, or a repeat */
  public addBinding(options: BindingOptions): void {
    assertKind(this.options.subject ?? 'definitions', 'what is bound', REQUIRED_OBJECT, options);
    const subject = this.subject('binding', `${options.source} -> ${options.destination}`);
    this.keepBinding(bindingDefinition(subject, options));
  }

  public keepBinding(binding: BindingDefinition): void {
    const subject = this.subject('binding', `${binding.source} -> ${binding.destination}`);
    const { vhost, source, destination, destination_type: destinationType } = binding;
    this.assertVhost(subject, vhost);
    if (source === '' || destination === '') {
      throw new ValidationError(
        subject,
        'source and destination must be named, got "": every queue is bound to the default exchange already',
      );
    }
    const sourceType = this.assertExchange(subject, 'source', vhost, source);
    let queueType: QueueType | undefined;
    if (destinationType === 'exchange') this.assertExchange(subject, 'destination', vhost, destination);
    else queueType = this.assertQueue(subject, vhost, destination);
    if (sourceType !== undefined && !isUnresolved(destination)) {
      assertBindable(subject, binding, sourceType, queueType);
    }
    add(subject, this.bindings, bindingKey(binding), binding);
  }

  /** Accepts the exchanges, exchange types and policy keys of these plugins from now on. */
  public usePlugins(plugins: readonly RabbitMqPlugin[]): void {
    this.plugins = [...plugins];
    this.brokerExchanges = this.exchangesOfBroker();
  }

  /** Accepts these exchange types of community plugins from now on, besides those of earlier calls. */
  public useExchangeTypes(types: readonly string[]): void {
    this.exchangeTypes = [...this.exchangeTypes, ...types];
  }

  /** Returns the default queue type that was declared for a vhost or for all, if any. */
  public defaultQueueType(vhost: string): QueueType | undefined {
    return this.ownQueueType(vhost) ?? this.options.defaultQueueType;
  }

  /** Returns the default queue type that was declared for this very vhost, if any. */
  public ownQueueType(vhost: string): QueueType | undefined {
    return this.vhosts.get(vhost)?.metadata.default_queue_type as QueueType | undefined;
  }

  /** Returns whether a vhost was added. `/` exists without that. */
  public hasVhostOptions(vhost: string): boolean {
    return vhost === DEFAULT_VHOST ? this.defaultVhostAdded : this.vhosts.has(vhost);
  }

  public usesImportedUpstream(policy: PolicyDefinition): boolean {
    return this.parameters.hasUpstreamOf(policy);
  }

  public hasVhost(vhost: string): boolean {
    return this.vhosts.has(vhost);
  }

  public hasExchange(vhost: string, name: string): boolean {
    return this.exchanges.has(key(vhost, name)) || this.brokerExchanges.typeOf(vhost, name) !== undefined;
  }

  public queue(vhost: string, name: string): QueueDefinition | undefined {
    return this.queues.get(key(vhost, name));
  }

  public userPassword(user: string): ISecret | undefined {
    return this.users.password(user);
  }

  public hasPermissions(user: string, vhost: string): boolean {
    return this.users.permission(user, vhost) !== undefined;
  }

  public hasPermissionOn(user: string, vhost: string, name: string): boolean {
    const permission = this.users.permission(user, vhost);
    if (permission === undefined) return false;
    const { declared, write, read } = permission;
    if (write.has(name) || read.has(name)) return true;
    return [declared.configure, declared.write, declared.read].some(
      (pattern) =>
        isUnresolved(pattern) || isUnresolved(name) || needsPcre(pattern) || patternMatches(pattern, name),
    );
  }

  public exchangeList(): readonly ExchangeDefinition[] {
    return [...this.exchanges.values()];
  }

  public queueList(): readonly QueueDefinition[] {
    return [...this.queues.values()];
  }

  public policyList(): readonly PolicyDefinition[] {
    return [...this.policies.values()];
  }

  public policyIndex(): Policies {
    return this.indexPolicies(this.policies.size);
  }

  public bindingList(): readonly BindingDefinition[] {
    return [...this.bindings.values()];
  }

  /** Lists the secrets of users and parameters, under the names that the document has for them. */
  public secrets(): readonly NamedSecret[] {
    return [...this.users.secrets(), ...this.parameters.secrets()];
  }

  /**
   * Returns all declarations in their order. The administrator is the first user.
   * @param parameters runtime parameters of plugins
   * @throws ValidationError for an administrator that is `guest` or also an added user
   * @throws ValidationError for an undeclared dead letter or alternate exchange
   * @throws ValidationError for a policy that mirrors a quorum queue or stream, or that a broker would ignore
   */
  public toDocument(
    administrator: AdministratorDefinition,
    parameters: readonly ParameterDefinition[] = [],
  ): DefinitionsDocument {
    this.users.assertAdministrator(this.subject('administrator', administrator.name), administrator.name);
    for (const { kind, name, vhost, item, prop, exchange } of exchangeReferences(this))
      if (!this.dangling.has(item)) this.assertExchange(this.subject(kind, name), prop, vhost, exchange);
    for (const check of [assertMirrorable, assertApplied])
      check(this, this.version, ({ name }) => this.subject('policy', name), this.imported);
    const all = '.*';
    const vhosts = withDefaultVhost([...this.vhosts.values()], this.options.extraLines);
    const topicPermissions = this.users.topicPermissionList();
    const document: DefinitionsDocument = {
      vhosts: withDefaultQueueType(vhosts, this),
      users: [
        {
          name: administrator.name,
          password: secretPlaceholder(administrator.passwordSecretName, 'json'),
          tags: ['administrator'],
        },
        ...this.users.list(),
      ],
      permissions: [
        ...vhosts.map(({ name: vhost }) => ({
          user: administrator.name,
          vhost,
          configure: all,
          write: all,
          read: all,
        })),
        ...this.users.permissionList(),
      ],
      policies: [...this.policies.values()],
      exchanges: [...this.exchanges.values()],
      queues: [...this.queues.values()],
      bindings: [...this.bindings.values()],
      ...this.parameters.toDocument(parameters, ({ side, vhost, name }) => {
        const queue = this.queue(vhost, name);
        return queue === undefined ? {} : shovelWait(this.host().version, side, queue);
      }),
      ...(topicPermissions.length === 0 ? {} : { topic_permissions: topicPermissions }),
    };
    assertPatternLengths(document, this.version, this.subject.bind(this));
    assertQueueLimits(document, this.subject.bind(this));
    return document;
  }

  /** Describes the brokers that declarations are checked against. */
  public host(): DeclarationHost {
    const { version, plugins, exchangeTypes } = this;
    return { version, nodes: this.options.nodes, plugins, exchangeTypes };
  }

  /** Names a declaration in an error, e.g. `orders: queue "jobs"`. */
  public subject(kind: string, name: string): string {
    const { subject = 'definitions' } = this.options;
    const owner = typeof subject === 'string' ? subject : subject.node.path;
    return `${owner}: ${kind} ${JSON.stringify(name)}`;
  }

  private keep<T extends { vhost: string; name: string }>(
    kind: string,
    items: Map<string, T>,
    item: T,
  ): void {
    const subject = this.subject(kind, item.name);
    this.assertVhost(subject, item.vhost);
    add(subject, items, key(item.vhost, item.name), item);
  }

  private exchangesOfBroker(): BrokerExchanges {
    return new BrokerExchanges(withRequired(this.plugins), this.options.extraLines ?? []);
  }

  /** @throws ValidationError unless `vhost` is declared */
  public assertVhost(subject: string, vhost: string): void {
    if (this.hasVhost(vhost) || isUnresolved(vhost)) return;
    throw new ValidationError(
      subject,
      `vhost "${vhost}" is not declared: call addVhost first, or use one of ${formatQuotedNames(this.vhosts.keys())}`,
    );
  }

  /** Returns the type of the exchange, or undefined if its name or vhost is known only at apply. */
  private assertExchange(subject: string, prop: string, vhost: string, name: string): string | undefined {
    const type = this.exchanges.get(key(vhost, name))?.type ?? this.brokerExchanges.typeOf(vhost, name);
    if (type !== undefined || isUnresolved(vhost) || isUnresolved(name)) return type;
    const known = [...this.exchanges.values()].filter((exchange) => exchange.vhost === vhost);
    const names = [...known.map((exchange) => exchange.name), ...this.brokerExchanges.namesIn(vhost)];
    throw new ValidationError(
      subject,
      `${prop} "${name}" is not a declared exchange of vhost "${vhost}": ` +
        (this.brokerExchanges.hint(name) ??
          `call addExchange (exchanges in YAML), or use one of ${formatQuotedNames(names)}`),
    );
  }

  /** Returns the type of the queue, or undefined if its name or vhost is known only at apply. */
  private assertQueue(subject: string, vhost: string, name: string): QueueType | undefined {
    const queue = this.queues.get(key(vhost, name));
    if (queue !== undefined) return queue.arguments['x-queue-type'] as QueueType;
    if (isUnresolved(vhost) || isUnresolved(name)) return undefined;
    const known = [...this.queues.values()].filter((candidate) => candidate.vhost === vhost);
    throw new ValidationError(
      subject,
      `destination "${name}" is not a declared queue of vhost "${vhost}": call addQueue first` +
        (known.length === 0
          ? ''
          : `, or use one of ${formatQuotedNames(known.map((candidate) => candidate.name))}`),
    );
  }
}
