import { KnownSeries, SoftwareVersion } from '../core/model/software-version';

const KNOWN: KnownSeries<'monitoring'> = { kind: 'monitoring', oldest: '1.151', newest: '1.151' };

/** A release series of VictoriaMetrics. It chooses the image of the monitoring host. */
export class MonitoringVersion extends SoftwareVersion<'monitoring'> {
  /** VictoriaMetrics 1.151. */
  public static readonly V1_151 = new MonitoringVersion(KNOWN, '1.151');

  /**
   * Parses a version. A series after 1.151 is treated like 1.151, with a warning.
   * @throws ValidationError for anything but a series or a release, and for an earlier series
   */
  public static of(version: string): MonitoringVersion {
    const way = `write e.g. '${KNOWN.oldest}'`;
    return new MonitoringVersion(KNOWN, MonitoringVersion.checked(version, KNOWN, way));
  }
}
