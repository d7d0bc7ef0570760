import { ValidationError } from '../core/model/errors';
import { compareSeries, newerSeriesWarning } from '../core/model/series';

const NEWEST = '5.5';

/**
 * A RocketMQ release series, optionally with a patch release. Series before 5.5 are refused.
 * Until 5.3.3, a slave lacks typed topics. Until 5.3.4, a controller may elect a broker that lacks messages.
 * See RocketMQ issues 9403, 9897 and 9942.
 */
export class RocketMqVersion {
  /** RocketMQ 5.5. */
  public static readonly V5_5 = new RocketMqVersion('5.5');

  /**
   * Parses a version. A series after 5.5 is treated like 5.5, and its cluster gets a warning.
   * @param version a series such as `5.5` or a release such as `5.5.0`
   * @throws ValidationError for anything else, and for an earlier series
   */
  public static of(version: string): RocketMqVersion {
    const [, series, patch] = /^(\d+\.\d+)(?:\.(\d+))?$/.exec(version) ?? [];
    if (series !== undefined && compareSeries(series, NEWEST) >= 0) return new RocketMqVersion(series, patch);
    throw new ValidationError(
      'RocketMqVersion.of',
      `version must be ${NEWEST} or later, got "${version}": earlier ones lose messages or topics when another broker takes over`,
    );
  }

  private constructor(
    /** Series, e.g. `5.5`. */
    public readonly line: string,
    private readonly patch?: string,
  ) {}

  /** Whether this library was made for the series. */
  public get isKnown(): boolean {
    return this.line === NEWEST;
  }

  /** Warning for people where `isKnown` is false. */
  public get newerSeriesWarning(): string {
    return newerSeriesWarning(this.toString(), NEWEST);
  }

  /** Returns the version as it was given: `5.5` or `5.5.0`. */
  public toString(): string {
    return this.patch === undefined ? this.line : `${this.line}.${this.patch}`;
  }
}
