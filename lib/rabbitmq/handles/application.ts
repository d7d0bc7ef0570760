import { UserLimits, VhostLimits } from '../declarations/limits';
import { UserOptions } from '../declarations/user';
import { QueueType, VhostOptions } from '../declarations/vhost';
import { User } from './user';
import { Vhost } from './vhost';

/** Settings of an application's vhost and user. `tags` are the user's, and `removalPolicy` is the vhost's. */
export interface RabbitMqApplicationOptions
  extends
    Pick<UserOptions, 'password' | 'passwordless' | 'tags'>,
    Pick<VhostOptions, 'description' | 'removalPolicy'> {
  /**
   * Type of a queue that the application or `Vhost.addQueue` declares without one.
   * @default 'quorum', whatever the cluster's default is
   */
  readonly defaultQueueType?: QueueType;
  /** Limits of the user's connections and channels, and of the vhost's queues. @default none */
  readonly limits?: RabbitMqApplicationLimits;
}

/** Limits of an application. */
export interface RabbitMqApplicationLimits extends UserLimits, Pick<VhostLimits, 'maxQueues'> {}

/** A vhost, and a user with full permissions in it. Both have the application's name. */
export interface RabbitMqApplication {
  /** Declares queues, exchanges and policies for the application. */
  readonly vhost: Vhost;
  /** Has the password and the connection URI. */
  readonly user: User;
}
