import { Destination } from './destination';
import { User } from './user';

/** A declared or built-in exchange. */
export class Exchange extends Destination {
  public readonly kind = 'exchange';

  /**
   * Lets `user` publish here, by the permission `write` on this name alone.
   * @throws ValidationError for a user of other brokers, or a name that is known only at apply
   */
  public grantProduce(user: User): this {
    return this.grant(user, 'write');
  }

  /** @deprecated Use `grantProduce`. */
  public grantPublish(user: User): this {
    return this.grantProduce(user);
  }
}
