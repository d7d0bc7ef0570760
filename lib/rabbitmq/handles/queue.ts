import { ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { DeadLetterOptions } from '../declarations/dead-letters';
import { QueueType } from '../declarations/vhost';
import { OPTIONS } from '../options.generated';
import { Destination } from './destination';
import { Exchange } from './destination';
import { User } from './user';

/** A declared queue or stream. */
export class Queue extends Destination {
  public readonly kind = 'queue';

  public get type(): QueueType {
    return this.owner.definitions().queue(this.vhost, this.name)?.arguments['x-queue-type'] as QueueType;
  }

  /**
   * Lets `user` consume from this queue, by adding its name to the user's `read` permission. That also allows
   * purging the queue. Removing a grant closes the user's connections to the vhost.
   * @throws ValidationError for a user of another cluster, or a name that is known only at apply
   */
  public grantConsume(user: User): this {
    return this.grant(user, 'read');
  }

  /**
   * Sends rejected and expired messages to an exchange, or straight to a queue.
   * This sets queue arguments, which cannot be changed on an existing queue: use a policy there.
   * From RabbitMQ 4.0, a quorum queue also sends a message there after 20 failed deliveries.
   * @throws ValidationError for a stream, a second target, or a target in another vhost
   */
  public deadLetterTo(target: Exchange | Queue, options: DeadLetterOptions = {}): this {
    this.assertNeighbour('the target', target, ['exchange', 'queue']);
    assertOptions(this.subject, options, OPTIONS.DeadLetterOptions);
    if (target.kind === 'queue' && options.routingKey !== undefined) {
      throw new ValidationError(
        this.subject,
        `routingKey is for an exchange, got the queue "${target.name}" as the target: leave it out`,
      );
    }
    const route =
      target.kind === 'queue' ? { exchange: '', routingKey: target.name } : { exchange: target.name };
    this.owner.declare((definitions) => {
      definitions.setDeadLetters(this.vhost, this.name, { ...options, ...route });
    });
    return this;
  }
}
