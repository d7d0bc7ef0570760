import { KnownSeries, SoftwareVersion } from '../core/model/product/software-version';

const KNOWN: KnownSeries<'rocketmq'> = { kind: 'rocketmq', oldest: '5.5', newest: '5.5' };

/**
 * A RocketMQ release series, optionally with a patch release. Series before 5.5 are rejected. Until 5.3.3,
 * slaves do not get typed topics. Until 5.3.4, a controller may elect a broker that is missing messages. See
 * RocketMQ issues 9403, 9897 and 9942.
 *
 * A deploy rejects an image that was built without the patches of this package's `images/rocketmq`.
 */
export class RocketMqVersion extends SoftwareVersion<'rocketmq'> {
  /** RocketMQ 5.5. */
  public static readonly V5_5 = new RocketMqVersion(KNOWN, '5.5');

  /**
   * Parses a version. A series after 5.5 is treated like 5.5, with a warning.
   * @param version a series such as `5.5` or a release such as `5.5.1`
   * @throws ValidationError for anything else, and for an earlier series
   */
  public static of(version: string): RocketMqVersion {
    const way = 'earlier ones lose messages or topics when another broker takes over';
    return new RocketMqVersion(KNOWN, RocketMqVersion.checked(version, KNOWN, way));
  }
}
