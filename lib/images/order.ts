/** An entry of `images/KIND/series.json`: how the image of one release series is had. */
export interface Recipe {
  /** The makers' image, which is taken as it is where a registry answers. */
  readonly official?: string;
  /** The makers' image that the Dockerfile builds on where a registry answers. */
  readonly base?: string;
  /** Release of Debian that the Dockerfile builds on otherwise. Without one, a registry must answer. */
  readonly debian?: string;
  /** List of archives from Maven Central. */
  readonly jars?: string;
  /**
   * The makers' images that the Dockerfile takes programs from, by its build argument.
   * Without a registry it compiles them with Go, or takes Debian's.
   */
  readonly programs?: Readonly<Record<string, string>>;
  /** Further files that the Dockerfile reads. */
  readonly files?: readonly string[];
}

/** An image of this package, with all that a build needs to know. */
export interface ImageOrder extends Recipe {
  /** Ends with a digest of the recipe, so an engine that has this name needs no build. */
  readonly name: string;
  /** Names the folder of the recipe. */
  readonly kind: string;
}

/** Lists the files that a build reads. */
export function filesOf({ jars, files = [] }: Recipe): readonly string[] {
  return ['Dockerfile', ...(jars === undefined ? [] : [jars]), ...files];
}
