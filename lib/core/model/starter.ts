/** The part of a first program that is about its product. */
export interface Starter {
  /** Makes `cluster` with the user `app`. */
  readonly lines: readonly string[];
  /** Whether only a pair of proxies can find the server that takes writes. @default false */
  readonly needsPair?: boolean;
  /** What the services of each host are given by default. @default they have no fixed size */
  readonly hostMemoryMiB?: readonly number[];
}
