import { ValidationError } from '../../core/model/errors';
import { REQUIRED_OBJECT } from '../../core/model/options/option-kinds';
import { assertKind, omitUndefined } from '../../core/model/options/options';
import { ExchangeOptions } from '../declarations/exchange';
import { OperatorPolicyOptions, operatorPolicyParameter } from '../declarations/operator-policy';
import { PolicyOptions } from '../declarations/policy';
import { QueueOptions } from '../declarations/queue';
import { Exchange } from './destination';
import { DeclarationOwner, Handle } from './handle';
import { Queue } from './queue';
import { IVhost, resolveVhost } from '../declarations/vhost';

/** A declared policy. */
export interface Policy {
  readonly name: string;
  /** Name of its vhost. */
  readonly vhost: string;
}

/** Declares an operator policy. @throws ValidationError for a bad option, or an undeclared vhost */
export function declareOperatorPolicy(
  owner: DeclarationOwner,
  name: string,
  options: OperatorPolicyOptions,
): Policy {
  const subject = owner.definitions().subject('operator policy', name);
  const parameter = operatorPolicyParameter(subject, owner.definitions().host(), name, options);
  owner.declare((definitions) => {
    definitions.assertVhost(subject, parameter.vhost);
    definitions.parameters.keep(parameter, []);
  });
  return { name, vhost: parameter.vhost };
}

/** A declared vhost. */
export class Vhost extends Handle {
  public readonly kind = 'vhost';

  /**
   * Declares a queue here. Its type is by default the vhost's `defaultQueueType`, and without that `quorum`.
   * @throws ValidationError for options that its type or the version does not support
   */
  public addQueue(name: string, options: Omit<QueueOptions, 'vhost'> = {}): Queue {
    const own = this.scopeToVhost(options);
    this.owner.declare((definitions) => {
      const { type = definitions.defaultQueueType(this.name) } = own;
      definitions.addQueue(name, { ...own, ...omitUndefined({ type }) });
    });
    return this.queue(name);
  }

  /**
   * Declares an exchange here.
   * @throws ValidationError for a bad name or option, a type whose plugin is not enabled, or a repeated name
   */
  public addExchange(name: string, options: Omit<ExchangeOptions, 'vhost'> = {}): Exchange {
    this.owner.declare((definitions) => {
      definitions.addExchange(name, this.scopeToVhost(options));
    });
    return this.exchange(name);
  }

  /**
   * Declares a policy here.
   * @throws ValidationError for a bad pattern, a repeated name, or a key that the version does not support
   */
  public addPolicy(name: string, options: Omit<PolicyOptions, 'vhost'>): Policy {
    this.owner.declare((definitions) => {
      definitions.addPolicy(name, this.scopeToVhost(options));
    });
    return { name, vhost: this.name };
  }

  /**
   * Declares an operator policy here.
   * @throws ValidationError for a bad pattern, a repeated name, or a key that operator policies cannot have
   */
  public addOperatorPolicy(name: string, options: Omit<OperatorPolicyOptions, 'vhost'>): Policy {
    return declareOperatorPolicy(this.owner, name, this.scopeToVhost(options));
  }

  /** Returns a declared queue. @throws ValidationError when there is none */
  public queue(name: string): Queue {
    if (this.owner.definitions().queue(this.name, name) !== undefined)
      return new Queue(this.owner, name, this.name);
    throw new ValidationError(this.subject, `there is no queue "${name}": call addQueue first`);
  }

  /**
   * Returns a declared exchange, or a built-in one such as `amq.topic`. `''` is the default exchange.
   * @throws ValidationError when there is none
   */
  public exchange(name: string): Exchange {
    if (name === '' || this.owner.definitions().hasExchange(this.name, name))
      return new Exchange(this.owner, name, this.name);
    throw new ValidationError(this.subject, `there is no exchange "${name}": call addExchange first`);
  }

  private scopeToVhost<Options extends object>(options: Options): Options & { readonly vhost: string } {
    assertKind(this.subject, 'options', REQUIRED_OBJECT, options);
    const { vhost: given = this.name }: { readonly vhost?: IVhost | string } = options;
    const vhost = resolveVhost(this.subject, given);
    if (vhost === this.name) return { ...options, vhost };
    throw new ValidationError(
      this.subject,
      `options must not name another vhost, got "${vhost}": leave it out`,
    );
  }
}
