import { ValidationError } from '../core/model/errors';
import { compareSeries } from '../core/model/series';

/** The series that this library was made for. */
export const KNOWN_SERIES = '3.9';

/** A ZooKeeper release series, optionally with a patch release. Series before 3.9 are refused. */
export class ZooKeeperVersion {
  /** ZooKeeper 3.9. */
  public static readonly V3_9 = new ZooKeeperVersion(KNOWN_SERIES);

  /**
   * Parses a version. A series after 3.9 is treated like 3.9, and its ensemble gets a warning.
   * @param version a series such as `3.9` or a release such as `3.9.5`
   * @throws ValidationError for anything else, and for an earlier series
   */
  public static of(version: string): ZooKeeperVersion {
    const [text, series] = /^(\d+\.\d+)(?:\.\d+)?$/.exec(version) ?? [];
    if (series !== undefined && compareSeries(series, KNOWN_SERIES) >= 0)
      return new ZooKeeperVersion(series, text);
    throw new ValidationError(
      'ZooKeeperVersion.of',
      `version must be ${KNOWN_SERIES} or later, got "${version}": write e.g. '${KNOWN_SERIES}'`,
    );
  }

  private constructor(
    /** Series, e.g. `3.9`. */
    public readonly line: string,
    private readonly text = line,
  ) {}

  /** Whether this library was made for the series. */
  public get isKnown(): boolean {
    return this.line === KNOWN_SERIES;
  }

  /** Returns the version as it was given: `3.9` or `3.9.5`. */
  public toString(): string {
    return this.text;
  }
}
