import { KnownSeries, SoftwareVersion } from '../core/model/product/software-version';

const KNOWN: KnownSeries<'zookeeper'> = { kind: 'zookeeper', oldest: '3.9', newest: '3.10' };

/** A ZooKeeper release series, optionally with a patch release. Series before 3.9 are rejected. */
export class ZooKeeperVersion extends SoftwareVersion<'zookeeper'> {
  /** ZooKeeper 3.9. */
  public static readonly V3_9 = new ZooKeeperVersion(KNOWN, '3.9');
  /** ZooKeeper 3.10. */
  public static readonly V3_10 = new ZooKeeperVersion(KNOWN, '3.10');

  /**
   * Parses a version. A series after 3.10 is treated like 3.10, with a warning.
   * @param version a series such as `3.10` or a release such as `3.10.0`
   * @throws ValidationError for anything else, and for an earlier series
   */
  public static of(version: string): ZooKeeperVersion {
    const way = `write e.g. '${KNOWN.newest}'`;
    return new ZooKeeperVersion(KNOWN, ZooKeeperVersion.checked(version, KNOWN, way));
  }
}
