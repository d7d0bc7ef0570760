import { IVhost } from '../declarations/vhost';

/** An item of one vhost. A plain name matches the items of that name in all vhosts. */
export interface NameInVhost {
  /** Name of the item. */
  readonly name: string;
  /** Vhost of the item. */
  readonly vhost: string;
}

/**
 * Items to exclude from the import, by name. Their permissions, bindings and contents are excluded too. To
 * replace an item and keep those, declare it before the import and list it here.
 */
export interface WithoutOptions {
  /** Users, with their permissions. @default none */
  readonly users?: readonly string[];
  /** Vhosts, with everything in them. @default none */
  readonly vhosts?: readonly string[];
  /** Queues. A name alone applies to every vhost. @default none */
  readonly queues?: readonly (string | NameInVhost)[];
  /** Exchanges. A name alone applies to every vhost. @default none */
  readonly exchanges?: readonly (string | NameInVhost)[];
  /** Policies. A name alone applies to every vhost. @default none */
  readonly policies?: readonly (string | NameInVhost)[];
  /** Shovels, upstreams, operator policies and other runtime parameters. @default none */
  readonly parameters?: readonly (string | NameInVhost)[];
  /** Parameters of the whole cluster. @default none */
  readonly globalParameters?: readonly string[];
}

/** Options for importing a definitions file. */
export interface AddDefinitionsOptions {
  /** Items to exclude, e.g. `{ users: ['guest'] }`. @default none */
  readonly without?: WithoutOptions;
  /** Declared vhost of the items that name none, as in the export of a single vhost. @default '/' */
  readonly vhost?: IVhost | string;
  /**
   * Shovels and upstreams that may connect to other brokers, and take their messages. Each such link of the
   * file must be named here or in `without.parameters`. A name alone applies to every vhost.
   * @default none
   */
  readonly links?: readonly (string | NameInVhost)[];
  /**
   * Converts classic queues to quorum queues, which replace mirroring. A queue stays classic if it is
   * transient or auto-delete, has priorities, or would drop messages that it now rejects.
   *
   * In a vhost whose default type is quorum, clients must give the type of a queue that stays classic.
   * @default only mirrored queues, on RabbitMQ 4
   */
  readonly classicToQuorum?: boolean;
}
