import { KnownSeries, SoftwareVersion } from '../core/model/product/software-version';

const KNOWN: KnownSeries<'monitoring'> = { kind: 'monitoring', oldest: '1.151', newest: '1.159' };

/** The minimum release series of VictoriaMetrics. The package's image may have a later one. */
export class MonitoringVersion extends SoftwareVersion<'monitoring'> {
  /** VictoriaMetrics 1.151 or later. */
  public static readonly V1_151 = new MonitoringVersion(KNOWN, '1.151');

  /**
   * Parses a version. A series after 1.159 is treated like 1.159, with a warning.
   * @throws ValidationError for anything but a series or a release, and for an earlier series
   */
  public static of(version: string): MonitoringVersion {
    const way = `write e.g. '${KNOWN.oldest}'`;
    return new MonitoringVersion(KNOWN, MonitoringVersion.checked(version, KNOWN, way));
  }
}
