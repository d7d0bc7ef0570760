import { ValidationError } from '../core/model/errors';
import { compareSeries } from '../core/model/series';

const OLDEST = '4.3';
/** Newest series that this library was made for. */
export const NEWEST_SERIES = '4.4';

/** A Kafka release series, optionally with a patch release. Series before 4.3 are refused. */
export class KafkaVersion {
  /** Kafka 4.3. */
  public static readonly V4_3 = new KafkaVersion(OLDEST);
  /** Kafka 4.4. */
  public static readonly V4_4 = new KafkaVersion(NEWEST_SERIES);

  /**
   * Parses a version. A series after 4.4 is treated like 4.4, and its cluster gets a warning.
   * @param version a series such as `4.4` or a release such as `4.4.0`
   * @throws ValidationError for anything else, and for an earlier series
   */
  public static of(version: string): KafkaVersion {
    const [text, series] = /^(\d+\.\d+)(?:\.\d+)?$/.exec(version) ?? [];
    if (series !== undefined && compareSeries(series, OLDEST) >= 0) return new KafkaVersion(series, text);
    throw new ValidationError(
      'KafkaVersion.of',
      `version must be ${OLDEST} or later, got "${version}": write e.g. '${NEWEST_SERIES}', and see docs/kafka-zookeeper.md for older clusters`,
    );
  }

  private constructor(
    /** Series, e.g. `4.4`. */
    public readonly line: string,
    private readonly text = line,
  ) {}

  /** Whether this library was made for the series. */
  public get isKnown(): boolean {
    return compareSeries(this.line, NEWEST_SERIES) <= 0;
  }

  /** Returns the version as it was given: `4.4` or `4.4.0`. */
  public toString(): string {
    return this.text;
  }
}
