/** An item of one vhost. A plain name stands for the items of that name in all vhosts. */
export interface NameInVhost {
  readonly name: string;
  readonly vhost: string;
}

/**
 * Items of a file that are left out, by their names. Their permissions, bindings and contents go with them,
 * unless the stack has already declared an item of that name.
 */
export interface WithoutOptions {
  /** @default none */
  readonly users?: readonly string[];
  /** @default none */
  readonly vhosts?: readonly string[];
  /** @default none */
  readonly queues?: readonly (string | NameInVhost)[];
  /** @default none */
  readonly exchanges?: readonly (string | NameInVhost)[];
  /** @default none */
  readonly policies?: readonly (string | NameInVhost)[];
  /** Shovels, upstreams, operator policies and other runtime parameters. @default none */
  readonly parameters?: readonly (string | NameInVhost)[];
  /** @default none */
  readonly globalParameters?: readonly string[];
}

/** How a definitions file is taken over. */
export interface AddDefinitionsOptions {
  /** Items to leave out, e.g. `{ users: ['guest'] }`. @default none */
  readonly without?: WithoutOptions;
  /** Declared vhost of the items that name none, as in the export of a single vhost. @default '/' */
  readonly vhost?: string;
  /**
   * Makes quorum queues of the classic ones, which replaces mirroring. A queue stays classic if it is
   * transient, deletes itself, has priorities, or would drop messages that it now refuses. @default false
   */
  readonly classicToQuorum?: boolean;
}
