import { addDeclarationSource } from '../../core/declared-objects';
import { ValidationError } from '../../core/model/errors';
import { assertOptions, omitUndefined } from '../../core/model/options/options';
import { Secret } from '../../core/secret';
import { JsonValue } from '../config/definitions';
import { BindingOptions } from '../declarations/binding';
import { ExchangeOptions } from '../declarations/exchange';
import { typeOfQueue } from '../declarations/lifetime';
import { OperatorPolicyOptions } from '../declarations/operator-policy';
import { PolicyOptions } from '../declarations/policy';
import { QueueOptions } from '../declarations/queue';
import { UserOptions, userSecretName } from '../declarations/user';
import { DEFAULT_VHOST, IVhost, resolveVhost, VhostOptions } from '../declarations/vhost';
import { Definitions } from '../import/definitions';
import { importDefinitions, ImportedDefinitions } from '../import/imported-definitions';
import { AddDefinitionsOptions } from '../import/options';
import { OPTIONS } from '../options.generated';
import { RabbitMqApplication, RabbitMqApplicationOptions } from './application';
import { Exchange } from './destination';
import { DeclarationOwner } from './handle';
import { Queue } from './queue';
import { User } from './user';
import { declareOperatorPolicy, Policy, Vhost } from './vhost';

/** A declared binding. */
export type Binding = Required<BindingOptions> & { readonly vhost: string };

/** A declared parameter of the whole cluster. */
export interface GlobalParameter {
  readonly name: string;
  readonly value: JsonValue;
}

/** Declares on any brokers and returns handles. `DeclaringGroup` documents the methods. */
export class Declarer {
  public constructor(private readonly owner: DeclarationOwner) {
    addDeclarationSource(owner.brokers, () => ({
      users: owner
        .definitions()
        .users.list()
        .map(({ name }) => name),
      queues: owner
        .definitions()
        .queueList()
        .map((queue) => ({ vhost: queue.vhost, name: queue.name, type: typeOfQueue(queue) })),
    }));
  }

  public addVhost(name: string, options: VhostOptions = {}): Vhost {
    this.owner.declare((definitions) => {
      definitions.addVhost(name, options);
    });
    return new Vhost(this.owner, name);
  }

  public vhost(name = DEFAULT_VHOST): Vhost {
    const definitions = this.owner.definitions();
    if (definitions.hasVhost(name)) return new Vhost(this.owner, name);
    throw new ValidationError(definitions.subject('vhost', name), 'is not declared: call addVhost first');
  }

  public addUser(name: string, options: UserOptions = {}): User {
    const generate = (): Secret => Secret.generate(this.owner.brokers, `${userSecretName(name)}-password`);
    this.owner.declare((definitions) => {
      definitions.addUser(name, options, generate);
    });
    return new User(this.owner, name);
  }

  public addApplication(name: string, options: RabbitMqApplicationOptions = {}): RabbitMqApplication {
    const subject = this.owner.definitions().subject('application', name);
    assertOptions(subject, options, OPTIONS.RabbitMqApplicationOptions);
    const { defaultQueueType = 'quorum', description, removalPolicy, limits = {}, ...ofUser } = options;
    assertOptions(subject, limits, OPTIONS.RabbitMqApplicationLimits, 'limits');
    const { maxQueues, ...userLimits } = limits;
    const ofVhost = {
      ...omitUndefined({ description, removalPolicy }),
      limits: omitUndefined({ maxQueues }),
    };
    const permissions = [{ vhost: name, configure: '.*', write: '.*', read: '.*' }];
    return {
      vhost: this.addVhost(name, { defaultQueueType, ...ofVhost }),
      user: this.addUser(name, { ...ofUser, permissions, limits: userLimits }),
    };
  }

  public addPolicy(name: string, options: PolicyOptions): Policy {
    this.owner.declare((definitions) => {
      definitions.addPolicy(name, options);
    });
    return { name, vhost: this.vhostIn(options) };
  }

  public addOperatorPolicy(name: string, options: OperatorPolicyOptions): Policy {
    return declareOperatorPolicy(this.owner, name, options);
  }

  public addExchange(name: string, options: ExchangeOptions = {}): Exchange {
    this.owner.declare((definitions) => {
      definitions.addExchange(name, options);
    });
    return new Exchange(this.owner, name, this.vhostIn(options));
  }

  public addQueue(name: string, options: QueueOptions = {}): Queue {
    this.owner.declare((definitions) => {
      definitions.addQueue(name, options);
    });
    return new Queue(this.owner, name, this.vhostIn(options));
  }

  public addBinding(options: BindingOptions): Binding {
    this.owner.declare((definitions) => {
      definitions.addBinding(options);
    });
    const { source, destination, destinationType = 'queue', routingKey = '' } = options;
    const vhost = this.vhostIn(options);
    return { vhost, source, destination, destinationType, routingKey, arguments: { ...options.arguments } };
  }

  public addDefinitions(definitions: Definitions, options: AddDefinitionsOptions = {}): ImportedDefinitions {
    return importDefinitions(this.owner, definitions, options);
  }

  public addGlobalParameter(name: string, value: JsonValue): GlobalParameter {
    this.owner.declare((definitions) => {
      definitions.parameters.addGlobal(name, value);
    });
    return { name, value };
  }

  private vhostIn({ vhost }: { readonly vhost?: IVhost | string }): string {
    return resolveVhost(this.owner.brokers, vhost);
  }
}
