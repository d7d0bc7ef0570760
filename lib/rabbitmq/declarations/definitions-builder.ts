import {
  BindingDefinition,
  DefinitionsDocument,
  ExchangeDefinition,
  ParameterDefinition,
  PermissionDefinition,
  PolicyDefinition,
  QueueDefinition,
  UserDefinition,
  VhostDefinition,
} from '../config/definitions';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { REQUIRED_OBJECT } from '../../core/model/option-kinds';
import { assertKind } from '../../core/model/options';
import { ISecret, NamedSecret, secretPlaceholder } from '../../core/model/secret';
import { assertBindable, bindingDefinition, BindingOptions } from './binding';
import { DeclarationHost, Declarations } from './declarations';
import { BrokerExchanges } from './broker-exchanges';
import { exchangeDefinition, ExchangeOptions } from './exchange';
import { patternWithout, wronglyMirrored } from '../mirroring';
import { DEFAULT_PLUGINS, RabbitMqPlugin, withRequired } from '../plugins';
import { patternMatches } from './pattern';
import { policyDefinition, PolicyOptions } from './policy';
import { assertApplied } from './policy-match';
import { queueDefinition, QueueOptions } from './queue';
import { assertUserName, permissionDefinitions, userDefinition, UserOptions, userSecretName } from './user';
import { RabbitMqVersion } from '../version';
import { DEFAULT_VHOST, QueueType, vhostDefinition, VhostOptions, withDefaultQueueType } from './vhost';
import { isUnresolved } from '../../core/model/unresolved';

/** No deploy takes this many, however short their names. The limit makes a runaway loop fail at once. */
const MOST_OF_A_KIND = 50_000;

/** Facts about the cluster, besides its version, that the builder needs. */
export interface DefinitionsBuilderOptions {
  /** Number of nodes: no queue can have more copies. */
  readonly nodes: number;
  /** Enabled plugins: some add types of exchanges and keys of policies. @default management and Prometheus */
  readonly plugins?: readonly RabbitMqPlugin[];
  /** Lines of `rabbitmq.conf`: some move an exchange that a plugin makes. @default none */
  readonly extraLines?: readonly string[];
  /** Subject of errors. @default 'definitions' */
  readonly subject?: ErrorSubject;
}

/** The user that may do everything in every declared vhost. */
export interface AdministratorDefinition {
  readonly name: string;
  /** Name of the secret that holds the password on the nodes. */
  readonly passwordSecretName: string;
}

/**
 * Collects vhosts, users, policies, exchanges, queues and bindings. Refuses declarations that a broker could
 * not import or would silently ignore. The vhost `/` always exists.
 *
 * Add a vhost before its contents, and a binding after its exchange and queue. These references are checked
 * at once, unless a name is known only at apply. Dead letter and alternate exchanges may point at each other,
 * so `toDocument` checks them.
 */
export class DefinitionsBuilder implements Declarations {
  private readonly vhosts = new Map<string, VhostDefinition>();
  private readonly users = new Map<string, UserDefinition>();
  private readonly userSecrets = new Map<string, NamedSecret>();
  private readonly permissions = new Map<string, PermissionDefinition>();
  private readonly policies = new Map<string, PolicyDefinition>();
  private readonly exchanges = new Map<string, ExchangeDefinition>();
  private readonly queues = new Map<string, QueueDefinition>();
  private readonly bindings = new Map<string, BindingDefinition>();
  private plugins: readonly RabbitMqPlugin[];
  private brokerExchanges: BrokerExchanges;

  public constructor(
    private readonly version: RabbitMqVersion,
    private readonly options: DefinitionsBuilderOptions,
  ) {
    this.plugins = options.plugins ?? DEFAULT_PLUGINS;
    this.brokerExchanges = this.exchangesOfBroker();
    this.vhosts.set(DEFAULT_VHOST, vhostDefinition(this.subject('vhost', DEFAULT_VHOST), DEFAULT_VHOST, {}));
  }

  /** Adds a vhost. @throws ValidationError for a bad option, or a bad or repeated name */
  public addVhost(name: string, options: VhostOptions = {}): void {
    const subject = this.subject('vhost', name);
    add(subject, this.vhosts, name, vhostDefinition(subject, name, options));
  }

  /** Adds a user. @throws ValidationError as `addVhost` does, and for an undeclared vhost */
  public addUser(name: string, options: UserOptions): void {
    const subject = this.subject('user', name);
    const user = userDefinition(subject, name, options);
    const permissions = permissionDefinitions(subject, name, options.permissions ?? []);
    for (const { vhost } of permissions) this.assertVhost(subject, vhost);
    add(subject, this.users, name, user);
    for (const permission of permissions) this.permissions.set(key(permission.vhost, name), permission);
    this.userSecrets.set(name, { name: userSecretName(name), secret: options.password });
  }

  /** Adds a policy. @throws ValidationError as `addVhost` does, and for an undeclared vhost */
  public addPolicy(name: string, options: PolicyOptions): void {
    const subject = this.subject('policy', name);
    const policy = policyDefinition(subject, this.host(), name, options);
    this.assertVhost(subject, policy.vhost);
    add(subject, this.policies, key(policy.vhost, name), policy);
  }

  /** Adds an exchange. @throws ValidationError as `addVhost` does, and for an undeclared vhost */
  public addExchange(name: string, options: ExchangeOptions = {}): void {
    const subject = this.subject('exchange', name);
    const exchange = exchangeDefinition(subject, this.host(), name, options);
    this.assertVhost(subject, exchange.vhost);
    add(subject, this.exchanges, key(exchange.vhost, name), exchange);
  }

  /** Adds a queue. @throws ValidationError as `addVhost` does, and for an undeclared vhost */
  public addQueue(name: string, options: QueueOptions = {}): void {
    const subject = this.subject('queue', name);
    const queue = queueDefinition(subject, this.host(), name, options);
    this.assertVhost(subject, queue.vhost);
    add(subject, this.queues, key(queue.vhost, name), queue);
  }

  /** Adds a binding. @throws ValidationError for a bad option, an undeclared vhost or end, or a repeat */
  public addBinding(options: BindingOptions): void {
    assertKind(this.options.subject ?? 'definitions', 'what is bound', REQUIRED_OBJECT, options);
    const subject = this.subject('binding', `${options.source} -> ${options.destination}`);
    const binding = bindingDefinition(subject, options);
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
    return this.userSecrets.get(user)?.secret;
  }

  public hasPermissions(user: string, vhost: string): boolean {
    return this.permissions.has(key(vhost, user));
  }

  public hasPermissionOn(user: string, vhost: string, name: string): boolean {
    const permission = this.permissions.get(key(vhost, user));
    if (permission === undefined) return false;
    return [permission.configure, permission.write, permission.read].some(
      (pattern) => isUnresolved(pattern) || isUnresolved(name) || patternMatches(pattern, name),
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

  /** Lists the passwords of the added users, under the names that the document has for them. */
  public secrets(): readonly NamedSecret[] {
    return [...this.userSecrets.values()];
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
    this.assertAdministrator(administrator.name);
    this.assertReferences();
    this.assertMirroring();
    assertApplied(this, this.version, ({ name }) => this.subject('policy', name));
    const vhosts = [...this.vhosts.values()];
    const all = '.*';
    return {
      vhosts: this.version.relaxesByVhostDefault
        ? withDefaultQueueType(vhosts, this.options.extraLines)
        : vhosts,
      users: [
        {
          name: administrator.name,
          password: secretPlaceholder(administrator.passwordSecretName, 'json'),
          tags: ['administrator'],
        },
        ...this.users.values(),
      ],
      permissions: [
        ...vhosts.map(({ name: vhost }) => ({
          user: administrator.name,
          vhost,
          configure: all,
          write: all,
          read: all,
        })),
        ...this.permissions.values(),
      ],
      policies: [...this.policies.values()],
      exchanges: [...this.exchanges.values()],
      queues: [...this.queues.values()],
      bindings: [...this.bindings.values()],
      ...(parameters.length === 0 ? {} : { parameters }),
    };
  }

  private exchangesOfBroker(): BrokerExchanges {
    return new BrokerExchanges(withRequired(this.plugins), this.options.extraLines ?? []);
  }

  private host(): DeclarationHost {
    return { version: this.version, nodes: this.options.nodes, plugins: this.plugins };
  }

  private subject(kind: string, name: string): string {
    const { subject = 'definitions' } = this.options;
    const owner = typeof subject === 'string' ? subject : subject.node.path;
    return `${owner}: ${kind} ${JSON.stringify(name)}`;
  }

  private assertAdministrator(name: string): void {
    const subject = this.subject('administrator', name);
    assertUserName(subject, name);
    if (name.includes(':')) {
      throw new ValidationError(
        subject,
        'name must not contain a colon: management pages could not tell it from the password',
      );
    }
    if (this.users.has(name)) {
      throw new ValidationError(subject, 'name is that of an added user as well: choose another one');
    }
  }

  private assertReferences(): void {
    for (const { vhost, name, arguments: values } of this.exchanges.values()) {
      const subject = this.subject('exchange', name);
      this.assertTarget(subject, 'alternateExchange', vhost, values['alternate-exchange']);
    }
    for (const { vhost, name, arguments: values } of this.queues.values()) {
      const subject = this.subject('queue', name);
      this.assertTarget(subject, 'deadLetterExchange', vhost, values['x-dead-letter-exchange']);
    }
    for (const { vhost, name, definition } of this.policies.values()) {
      const subject = this.subject('policy', name);
      for (const prop of ['alternate-exchange', 'dead-letter-exchange']) {
        this.assertTarget(subject, prop, vhost, definition[prop]);
      }
    }
  }

  /**
   * Refuses to mirror quorum queues and streams: a broker would silently ignore the whole policy for them.
   */
  private assertMirroring(): void {
    for (const policy of this.policies.values()) {
      const queue = wronglyMirrored(policy, this.queues.values());
      if (queue === undefined) continue;
      const type = queue.arguments['x-queue-type'] as QueueType;
      const way = this.version.policiesByQueueType
        ? 'use applyTo classic_queues, or a pattern without it'
        : `use a pattern without it, e.g. ${JSON.stringify(patternWithout(policy.pattern, queue.name))}`;
      throw new ValidationError(
        this.subject('policy', policy.name),
        `ha-mode is for classic queues, got pattern ${JSON.stringify(policy.pattern)} that also matches the ${type} queue ` +
          `${JSON.stringify(queue.name)}: ${way}`,
      );
    }
  }

  /** Checks a reference to an exchange. `''` is the default exchange, which every vhost has. */
  private assertTarget(subject: string, prop: string, vhost: string, exchange: unknown): void {
    if (typeof exchange === 'string' && exchange !== '') this.assertExchange(subject, prop, vhost, exchange);
  }

  private assertVhost(subject: string, vhost: string): void {
    if (this.vhosts.has(vhost) || isUnresolved(vhost)) return;
    throw new ValidationError(
      subject,
      `vhost "${vhost}" is not declared: call addVhost first, or use one of ${quoted(this.vhosts.keys())}`,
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
      `${prop} "${name}" is no declared exchange of vhost "${vhost}": ` +
        (this.brokerExchanges.hint(name) ?? `call addExchange, or use one of ${quoted(names)}`),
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
      `destination "${name}" is no declared queue of vhost "${vhost}": call addQueue first` +
        (known.length === 0 ? '' : `, or use one of ${quoted(known.map((candidate) => candidate.name))}`),
    );
  }
}

function add<T>(subject: string, declared: Map<string, T>, id: string, item: T): void {
  if (declared.has(id)) {
    throw new ValidationError(subject, 'is declared already: remove one of the two or choose another name');
  }
  if (declared.size === MOST_OF_A_KIND) {
    throw new ValidationError(
      subject,
      `a stack declares at most ${MOST_OF_A_KIND} of a kind, got one more: let clients declare the others`,
    );
  }
  declared.set(id, item);
}

function key(vhost: string, name: string): string {
  return JSON.stringify([vhost, name]);
}

function bindingKey(binding: BindingDefinition): string {
  const { vhost, source, destination_type, destination, routing_key, arguments: values } = binding;
  const sorted = Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify([vhost, source, destination_type, destination, routing_key, sorted]);
}

function quoted(names: Iterable<string>): string {
  return [...names].map((name) => `"${name}"`).join(', ');
}
