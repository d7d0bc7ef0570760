/** Explains the memory in `Starter.onDocker`. */
export const SMALL_COMMENT =
  '// This fits a Docker engine with 2 GiB. For real traffic, raise or remove memoryMiB.';

/** The product-specific part of the files that `init` writes. */
export interface Starter {
  /** Creates `cluster` with the user `app`. */
  readonly lines: readonly string[];
  /** The keys of such a cluster in an environment file, with the user `app`. */
  readonly yaml: readonly string[];
  /** Whether an environment needs a `frontEnd`, because clients are given one address. @default false */
  readonly needsFrontEnd?: boolean;
  /** Whether only a HAProxy pair can find the primary. @default false */
  readonly needsPair?: boolean;
  /** The port of the cluster's web page, which Docker publishes on the loopback address. @default none */
  readonly pagePort?: { readonly name: string; readonly port: number };
  /** The default memory of each host's services. @default they have no fixed size */
  readonly hostMemoryMiB?: readonly number[];
  /** A smaller cluster, which fits a Docker engine with 2 GiB. @default Docker gets the same cluster */
  readonly onDocker?: Required<Pick<Starter, 'lines' | 'hostMemoryMiB'>>;
}
