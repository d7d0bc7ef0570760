/** The product-specific part of the program that `init` writes. */
export interface Starter {
  /** Creates `cluster` with the user `app`. */
  readonly lines: readonly string[];
  /** Whether only a HAProxy pair can find the primary. @default false */
  readonly needsPair?: boolean;
  /** The default memory of each host's services. @default they have no fixed size */
  readonly hostMemoryMiB?: readonly number[];
}
