import { ITerraformDependable } from 'cdktf';
import { Construct } from 'constructs';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { has, kindOf } from '../../core/model/options/option-kinds';
import { ServedTls } from '../../core/model/tls/tls';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import { RabbitMqPlugin } from '../service/plugins';

/** How clients reach brokers. */
export interface IAmqpBrokers {
  /** `address:port` of a broker. */
  readonly endpoint: string;
  readonly tls?: ServedTls | undefined;
}

/** The brokers that handles declare on. */
export interface DeclarationOwner {
  /** Scope of generated passwords. */
  readonly brokers: Construct & IAmqpBrokers;
  /** Returns the declarations, for reading. */
  readonly definitions: () => DefinitionsBuilder;
  /** Returns the step that applies the declarations. */
  readonly declared: () => ITerraformDependable;
  /** Makes a change to the declarations. */
  readonly declare: (change: (definitions: DefinitionsBuilder) => void) => void;
  /** Enables a plugin that imported shovels or upstreams need. @default the brokers have it already */
  readonly addPlugin?: (plugin: RabbitMqPlugin) => void;
}

/** Refers to a declaration. The `add…` methods return handles. */
export abstract class Handle {
  /** Distinguishes the kinds of handles. */
  public abstract readonly kind: 'vhost' | 'user' | 'exchange' | 'queue';

  public constructor(
    protected readonly owner: DeclarationOwner,
    public readonly name: string,
  ) {}

  protected get subject(): ErrorSubject {
    return this.owner.definitions().subject(this.kind, this.name);
  }

  /** @throws ValidationError unless `other` is a handle of one of `kinds`, on the same brokers */
  protected assertHandle(what: string, other: Handle, kinds: readonly Handle['kind'][]): void {
    const isHandle = has(other, 'owner');
    if (!isHandle || !kinds.includes(other.kind)) {
      const makers = kinds.map((kind) => `add${kind.charAt(0).toUpperCase()}${kind.slice(1)}`).join(' or ');
      const got = isHandle ? `${other.kind} "${other.name}"` : kindOf(other);
      throw new ValidationError(this.subject, `${what} must be what ${makers} returns, got ${got}`);
    }
    if (other.owner.brokers === this.owner.brokers) return;
    throw new ValidationError(
      this.subject,
      `${what} must belong to the same cluster and stack, got ${other.kind} "${other.name}" of ${other.owner.brokers.node.path}: declare it here too`,
    );
  }
}
