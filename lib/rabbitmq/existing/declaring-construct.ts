import { Construct } from 'constructs';
import { JsonValue } from '../config/definitions';
import { BindingOptions } from '../declarations/binding';
import { ExchangeOptions } from '../declarations/exchange';
import { OperatorPolicyOptions } from '../declarations/operator-policy';
import { PolicyOptions } from '../declarations/policy';
import { QueueOptions } from '../declarations/queue';
import { UserOptions } from '../declarations/user';
import { RabbitMqApplication, RabbitMqApplicationOptions } from '../handles/application';
import { Exchange } from '../handles/destination';
import { Queue } from '../handles/queue';
import { User } from '../handles/user';
import { AddDefinitionsOptions, Definitions, ImportedDefinitions } from '../import';
import { Binding, Declarer, GlobalParameter } from '../handles/declarer';
import { Policy, Vhost } from '../handles/vhost';

/** Declares objects on brokers that run outside this construct. */
export abstract class DeclaringConstruct extends Construct {
  protected abstract readonly declarer: Declarer;

  /** Returns a vhost that exists or is declared, by default `/`. @throws ValidationError for another one */
  public vhost(name?: string): Vhost {
    return this.declarer.vhost(name);
  }

  /**
   * Declares a vhost and a user with full permissions in it, both called `name`. Frameworks need this,
   * because they declare their own queues and exchanges. Their queues are quorum queues by default.
   * @throws ValidationError for a bad name or option, or if the vhost or the user is already declared
   */
  public addApplication(name: string, options?: RabbitMqApplicationOptions): RabbitMqApplication {
    return this.declarer.addApplication(name, options);
  }

  /**
   * Declares a user and its permissions. A user that exists gets this password and these tags.
   * @throws ValidationError for a bad name or option; at synth for the administrator or `management.user`
   */
  public addUser(name: string, options?: UserOptions): User {
    return this.declarer.addUser(name, options);
  }

  /**
   * Declares a policy, or replaces one of that name. The deploy fails if an omitted key would make an
   * existing queue drop messages sooner.
   * @throws ValidationError for a bad name or option
   */
  public addPolicy(name: string, options: PolicyOptions): Policy {
    return this.declarer.addPolicy(name, options);
  }

  /**
   * Declares an operator policy, or replaces one of that name.
   * @throws ValidationError for a bad name or option
   */
  public addOperatorPolicy(name: string, options: OperatorPolicyOptions): Policy {
    return this.declarer.addOperatorPolicy(name, options);
  }

  /**
   * Declares an exchange. The deploy fails if it exists with other settings.
   * @throws ValidationError for a bad name or option
   */
  public addExchange(name: string, options?: ExchangeOptions): Exchange {
    return this.declarer.addExchange(name, options);
  }

  /**
   * Declares a queue, by default a quorum queue. The deploy fails if it exists with other settings.
   * @throws ValidationError for a bad name or option
   */
  public addQueue(name: string, options?: QueueOptions): Queue {
    return this.declarer.addQueue(name, options);
  }

  /**
   * Binds a queue or an exchange to an exchange. Declare both ends, even if they exist.
   * @throws ValidationError for an undeclared exchange or queue, or a repeated binding
   */
  public addBinding(options: BindingOptions): Binding {
    return this.declarer.addBinding(options);
  }

  /**
   * Declares everything in an exported definitions file. The vhost `/`, and those of the attribute
   * `vhosts`, keep their settings.
   * @throws ValidationError that lists every rejected item; at synth for the administrator or
   *   `management.user`
   */
  public addDefinitions(definitions: Definitions, options?: AddDefinitionsOptions): ImportedDefinitions {
    return this.declarer.addDefinitions(definitions, options);
  }

  /** Sets a parameter of the whole cluster. @throws ValidationError for a bad name or value */
  public addGlobalParameter(name: string, value: JsonValue): GlobalParameter {
    return this.declarer.addGlobalParameter(name, value);
  }
}
