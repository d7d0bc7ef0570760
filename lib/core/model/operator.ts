import { Command } from './service';

/** Names a way in which `connect` prints a login. */
export type ClientFormat = 'uri' | 'env' | 'java' | 'librdkafka' | 'spring' | 'spring-direct';

/**
 * Texts for a client, by format. The first format is the default. `connect` fills in `{user}`, `{password}`
 * and `{vhost}`, with `:uri` or `:quoted` before the brace for an encoding, `{endpoints}`, and the
 * first `{endpoint}`.
 */
export type ClientTexts = Readonly<Partial<Record<ClientFormat, string | Readonly<Record<string, string>>>>>;

/** Says where a client connects. */
export interface WayIn {
  /** Each is `address:port`. */
  readonly endpoints: readonly string[];
  /** Whether they belong to a front end or a published port, and not to the hosts. */
  readonly isFront: boolean;
}

/** A user as `connect` finds its password on the hosts. */
export interface ClientUser {
  readonly name: string;
  /** The service that has the password, and the name of that secret. */
  readonly service: string;
  readonly secret: string;
  readonly vhost?: string;
}

/** The programs of a product for people. They run in the service of the group's commands. */
export interface ProductCommands {
  /** The product's own tools by name, logged in. Each gets the user's words as further arguments. */
  readonly tools: Readonly<Record<string, Command>>;
  /**
   * Sends messages through a scratch queue, topic or key. Gets one of these actions:
   * - `prepare` makes it, and prints the host and the service that lead it. Further words on that line name
   *   kinds of messages that wait inside the broker, such as `dead-lettered`.
   * - `send` reads one message a line, and tries once to send it, and `MESSAGE:KIND` for each kind. Answers
   *   `ok` when all are confirmed, or else `no`.
   * - `read` waits for those that are still due, and prints all messages. Other words may surround them. A
   *   message of a kind that `prepare` has not named, such as `aborted`, fails the drill.
   * - `remove` deletes it.
   * @default the product carries no messages
   */
  readonly drill?: Command;
  /**
   * Exits 0 if clients can publish or write, as far as this host can tell. Otherwise prints why not.
   * @default they can while any server of the group serves
   */
  readonly takesWrites?: Command;
  /** Exits 0 on a host that `switch-over` restarts. @default `ServiceOperations.leads` */
  readonly leads?: Command;
}

/** All that the commands of `cdktf-brokers` know of a group besides its hosts. */
export interface OperatorSpec extends Partial<ProductCommands> {
  /** Runs the action `send` of `drill`, and counts. */
  readonly drillSender?: Command;
  readonly users: readonly ClientUser[];
  readonly texts: ClientTexts;
  readonly endpoints: readonly string[];
  /** Stands between two endpoints. */
  readonly separator: string;
  /** Whether a front end exists whose address only Terraform knows. */
  readonly hasUnknownFront: boolean;
  /** The formats whose clients connect to another port. @default none */
  readonly formatEndpoints?: Readonly<
    Partial<Record<ClientFormat, Pick<OperatorSpec, 'endpoints' | 'hasUnknownFront'>>>
  >;
}
