import { ValidationError } from '../core/model/errors';
import { compareSeries } from '../core/model/series';

const OLDEST_SERIES = '8.1';
/** The newest series that this library was made for. */
export const NEWEST_SERIES = '9.1';

/** A Valkey release series, optionally with a patch release. Series before 8.1 are refused. */
export class ValkeyVersion {
  /** Valkey 8.1. */
  public static readonly V8_1 = new ValkeyVersion(OLDEST_SERIES);
  /** Valkey 9.1. */
  public static readonly V9_1 = new ValkeyVersion(NEWEST_SERIES);

  /**
   * Parses a version. A series after 9.1 is treated like 9.1, and its replication gets a warning.
   * @param version a series such as `8.1` or a release such as `8.1.1`
   * @throws ValidationError for anything else, and for an earlier series
   */
  public static of(version: string): ValkeyVersion {
    const [text, series] = /^(\d+\.\d+)(?:\.\d+)?$/.exec(version) ?? [];
    if (series !== undefined && compareSeries(series, OLDEST_SERIES) >= 0)
      return new ValkeyVersion(series, text);
    throw new ValidationError(
      'ValkeyVersion.of',
      `version must be ${OLDEST_SERIES} or later, got "${version}": write e.g. '${OLDEST_SERIES}', and leave it out for an image of Redis`,
    );
  }

  private constructor(
    /** Series, e.g. `8.1`. */
    public readonly line: string,
    private readonly text = line,
  ) {}

  /** Whether this library was made for the series. */
  public get isKnown(): boolean {
    return compareSeries(this.line, NEWEST_SERIES) <= 0;
  }

  /** Returns the version as it was given: `8.1` or `8.1.1`. */
  public toString(): string {
    return this.text;
  }
}
