import { ValidationError } from '../core/model/errors';
import { compareSeries, newerSeriesWarning } from '../core/model/series';

const NEWEST = '5.5';

/**
 * A release series of RocketMQ, optionally with a patch release. Earlier ones than 5.5 are refused: until 5.3.3 a slave lacks topics
 * with a type, and until 5.3.4 a controller may elect a broker that lacks messages (rocketmq issues 9403, 9897 and 9942).
 */
export class RocketMqVersion {
  public static readonly V5_5 = new RocketMqVersion('5.5');

  /**
   * A later series than 5.5 is taken for that one, and a cluster of it gets a warning.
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

  /** Version as precise as it was given: `5.5` or `5.5.0`. */
  public toString(): string {
    return this.patch === undefined ? this.line : `${this.line}.${this.patch}`;
  }
}
