/** A request to the agent to apply declarations to an existing cluster. */
export interface ManagementRequest {
  /** Name of the cluster in messages. */
  readonly name: string;
  /** Distinguishes this state's declarations from those of other states. @default nothing is ever removed */
  readonly owner?: string;
  /** Management URLs, tried in order. */
  readonly urls: readonly string[];
  readonly user: string;
  /** Must never be printed. */
  readonly password: string;
  /** PEM certificates that verify the API. @default the CAs that Node.js trusts */
  readonly certificateAuthority?: string;
  /** Name that their certificate must have. @default the host of each URL */
  readonly serverName?: string;
  /** How long to wait for one of `urls` to answer. */
  readonly timeoutSeconds: number;
  /** Definitions in RabbitMQ's JSON, with placeholders for `secrets`. */
  readonly definitions: string;
  /** The values must never be printed. */
  readonly secrets: readonly { readonly name: string; readonly value: string }[];
}
