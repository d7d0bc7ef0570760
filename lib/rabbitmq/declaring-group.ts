import { Returned } from '../compatibility/returned';
import { ServerGroup } from '../core/server-group';
import { JsonValue } from './config/definitions';
import { BindingOptions } from './declarations/binding';
import { DefinitionsBuilder } from './declarations/definitions-builder';
import { ExchangeOptions } from './declarations/exchange';
import { PolicyOptions } from './declarations/policy';
import { QueueOptions } from './declarations/queue';
import { AddUserOptions } from './declarations/user';
import { VhostOptions } from './declarations/vhost';
import { RabbitMqApplication, RabbitMqApplicationOptions } from './handles/application';
import { Binding, Declarer, GlobalParameter } from './handles/declarer';
import { Exchange } from './handles/destination';
import { Queue } from './handles/queue';
import { User } from './handles/user';
import { Policy, Vhost } from './handles/vhost';
import { Definitions } from './import/definitions';
import { ImportedDefinitions } from './import/imported-definitions';
import { AddDefinitionsOptions } from './import/options';
import { RabbitMqPlugin } from './service/plugins';
import { RabbitMqVersion } from './versions/version';

/* eslint-disable @typescript-eslint/unified-signatures -- see Returned */

/**
 * Hosts whose brokers load declarations: vhosts, users, policies, exchanges, queues and bindings.
 * @hidden
 */
export abstract class DeclaringGroup extends ServerGroup<RabbitMqVersion> {
  /** `address:port` of a broker. */
  public abstract readonly endpoint: string;
  /** Heartbeat that the brokers propose to clients, in seconds; 0 for none. */
  public abstract readonly heartbeatSeconds: number;
  protected abstract readonly definitions: DefinitionsBuilder;
  readonly #declarer = new Declarer({
    brokers: this,
    definitions: () => this.definitions,
    declare: (change) => {
      this.declare(change);
    },
    addPlugin: (plugin) => {
      this.addPlugin(plugin);
    },
  });

  /** Enables one more plugin. */
  public abstract addPlugin(plugin: RabbitMqPlugin): void;

  /**
   * Declares a vhost. The vhost `/` always exists: declare it to give it options.
   * @throws ValidationError for a bad name or option, or a vhost that is already declared
   */
  public addVhost<Wanted = Vhost>(name: string, options?: VhostOptions): Returned<Vhost, Wanted>;
  public addVhost<Wanted = Vhost>(name: string, options?: VhostOptions): Returned<Vhost, Wanted>;
  public addVhost(name: string, options?: VhostOptions): Vhost {
    return this.#declarer.addVhost(name, options);
  }

  /**
   * Returns a declared vhost, by default `/`. Use it to look up queues and exchanges by name, such as
   * `amq.topic`.
   * @throws ValidationError for a vhost that is not declared
   */
  public vhost(name?: string): Vhost {
    return this.#declarer.vhost(name);
  }

  /**
   * Declares a vhost and a user with full permissions in it, both called `name`. Frameworks need this,
   * because they declare their own queues and exchanges. Their queues are quorum queues by default.
   * @throws ValidationError for a bad name or option, or if the vhost or the user is already declared
   */
  public addApplication(name: string, options?: RabbitMqApplicationOptions): RabbitMqApplication {
    return this.#declarer.addApplication(name, options);
  }

  /**
   * Declares a user and its permissions. Generates a password unless the options say otherwise.
   * @throws ValidationError for a bad name or option, an undeclared vhost, a plain-text password, or a
   *   repeated name
   */
  public addUser<Wanted = User>(name: string, options?: AddUserOptions): Returned<User, Wanted>;
  public addUser<Wanted = User>(name: string, options?: AddUserOptions): Returned<User, Wanted>;
  public addUser(name: string, options?: AddUserOptions): User {
    return this.#declarer.addUser(name, options);
  }

  /**
   * Declares a policy.
   * @throws ValidationError for a bad pattern, a repeated name, or a key that the version does not support
   * @throws ValidationError at synth when two policies of one priority match the same queue or exchange
   * @throws ValidationError at synth when a key would make the broker ignore the policy
   */
  public addPolicy<Wanted = Policy>(name: string, options: PolicyOptions): Returned<Policy, Wanted>;
  public addPolicy<Wanted = Policy>(name: string, options: PolicyOptions): Returned<Policy, Wanted>;
  public addPolicy(name: string, options: PolicyOptions): Policy {
    return this.#declarer.addPolicy(name, options);
  }

  /**
   * Declares an exchange.
   * @throws ValidationError for a bad name or option, a type whose plugin is not enabled, or a repeated name
   */
  public addExchange<Wanted = Exchange>(name: string, options?: ExchangeOptions): Returned<Exchange, Wanted>;
  public addExchange<Wanted = Exchange>(name: string, options?: ExchangeOptions): Returned<Exchange, Wanted>;
  public addExchange(name: string, options?: ExchangeOptions): Exchange {
    return this.#declarer.addExchange(name, options);
  }

  /**
   * Declares a queue, by default a quorum queue.
   * @throws ValidationError for options that its type or the version does not support
   */
  public addQueue<Wanted = Queue>(name: string, options?: QueueOptions): Returned<Queue, Wanted>;
  public addQueue<Wanted = Queue>(name: string, options?: QueueOptions): Returned<Queue, Wanted>;
  public addQueue(name: string, options?: QueueOptions): Queue {
    return this.#declarer.addQueue(name, options);
  }

  /**
   * Binds a queue or an exchange to an exchange.
   * @throws ValidationError for an undeclared exchange or queue, or a repeated binding
   */
  public addBinding<Wanted = Binding>(options: BindingOptions): Returned<Binding, Wanted>;
  public addBinding<Wanted = Binding>(options: BindingOptions): Returned<Binding, Wanted>;
  public addBinding(options: BindingOptions): Binding {
    return this.#declarer.addBinding(options);
  }

  /**
   * Declares everything in an exported definitions file. Known settings are validated as in the other `add…`
   * methods, and unknown ones are passed on unchanged. Settings that brokers accept but that cannot work,
   * such as a missing dead letter exchange, give a warning. Features that the version does not support are
   * skipped with a warning; see `ImportedDefinitions.leftOut`.
   *
   * - Vhosts keep their metadata, and their `limits` become a parameter.
   * - Runtime parameters, such as operator policies, and global parameters are passed on.
   * - Tags may be a list or a string.
   * - A dead letter exchange that `without` excludes must be declared in the code.
   * - Users keep their password or hash, and their limits. A hash without an algorithm follows
   *   `password_hashing_module`.
   * - A queue without a type gets the default of its vhost, and otherwise becomes a classic queue.
   * - Queue arguments are checked like the corresponding `QueueOptions`. Other arguments are passed on.
   * - Shovels and upstreams enable their plugins. A shovel whose URI has no host, or `localhost`, waits for
   *   the queues that the cluster declares. Before RabbitMQ 4.0 it creates them instead, with only their
   *   type.
   * - An exchange type of a community plugin gives a warning unless the plugin is declared.
   *
   * Terraform reads secrets directly from the file, so they appear in no synthesised file or diff. Secrets
   * are users' passwords and hashes, URIs with a password, and parameter settings whose name contains
   * `password`, `passphrase`, `secret` or `token`.
   * @throws ValidationError that lists every invalid item, such as the user `guest`
   */
  public addDefinitions(definitions: Definitions, options?: AddDefinitionsOptions): ImportedDefinitions {
    return this.#declarer.addDefinitions(definitions, options);
  }

  /**
   * Sets a parameter of the whole cluster, e.g. `mqtt_default_vhosts`. The value shows in a diff.
   * @throws ValidationError for a repeated name, one that the broker sets itself, or a value that is not JSON
   */
  public addGlobalParameter(name: string, value: JsonValue): GlobalParameter {
    return this.#declarer.addGlobalParameter(name, value);
  }

  /** Makes a change that the nodes' files depend on. */
  protected declare(change: (definitions: DefinitionsBuilder) => void): void {
    change(this.definitions);
    this.specChanged();
  }
}
