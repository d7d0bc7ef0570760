import { Destination } from './destination';
import { User } from './user';

/** A declared or built-in exchange. */
export class Exchange extends Destination {
  public readonly kind = 'exchange';

  /**
   * Lets `user` publish to this exchange, by adding its name to the user's `write` permission. Permissions
   * match by name, so this also covers a queue of the same name. Removing a grant closes the user's
   * connections to the vhost.
   *
   * RabbitMQ has no permission to publish to a single queue: bind the queue to an exchange, and grant that. A
   * grant on the default exchange `''` allows publishing to every queue of the vhost.
   * @throws ValidationError for a user of another cluster, or a name that is known only at apply
   */
  public grantProduce(user: User): this {
    return this.grant(user, 'write');
  }

  /** @deprecated Use `grantProduce`. */
  public grantPublish(user: User): this {
    return this.grantProduce(user);
  }
}
