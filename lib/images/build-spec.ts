/** An entry of `images/KIND/series.json`: how to get the image of one release series. */
export interface Recipe {
  /** The official image, which is used unchanged if a registry is reachable. */
  readonly official?: string;
  /** The official image that the Dockerfile builds on if a registry is reachable. */
  readonly base?: string;
  /** The Debian release that the Dockerfile builds on otherwise. Without one, a registry is required. */
  readonly debian?: string;
  /** The product's exact release, unless it is Debian's or that in the tag of the official image. */
  readonly release?: string;
  /** The file that lists the archives from Maven Central. The Dockerfile gets it as the argument `JARS`. */
  readonly jars?: string;
  /**
   * Official images that the Dockerfile copies programs from, by build argument. Without a registry, it
   * compiles the same releases with a pinned Go toolchain, all from the Go module proxy. A manual
   * `docker build` does that too, unless it passes these arguments.
   *
   * Debian's packages are not used, because testing changes under a fixed recipe, and those of trixie are too
   * old:
   * - restic 0.18.0 can hang in `backup --stdin-from-command` after a failed upload, and cannot write to
   *   mounts without `chmod`.
   * - Redis exporter 1.69 has no `-disable-scrape-endpoint`, so a request could make it connect to any
   *   address.
   * - Alertmanager 0.28 has no `--dispatch.start-delay`, so a restart would send inhibited alerts.
   * - VictoriaMetrics 1.112 has no web UI.
   *
   * The series of such an image is the minimum version of its program, so a newer program changes neither the
   * key in a user's `images` nor the short tag.
   */
  readonly programs?: Readonly<Record<string, string>>;
  /** Further files that the Dockerfile reads. */
  readonly files?: readonly string[];
}

/** The build spec of one of this package's images. */
export interface BuildSpec extends Recipe {
  /** Ends with a digest of the recipe, so an engine that has this name needs no build. */
  readonly name: string;
  /** Names the folder of the recipe. */
  readonly kind: string;
  /** The series, or the patch release that the user has selected. The tag begins with it. */
  readonly version: string;
  /** The series or release that a build must contain. For backup, exporter and monitoring, a minimum. */
  readonly expected: string;
  /** The value of `imageUpdates`. */
  readonly updates?: string;
  /** Set if the image must be the official one, although Debian has a build too. */
  readonly hasDebianBuild?: true;
}

/** Lists the files that a build reads. */
export function filesOf({ jars, files = [] }: Recipe): readonly string[] {
  return ['Dockerfile', ...(jars === undefined ? [] : [jars]), ...files];
}
