import { KnownSeries, SoftwareVersion } from '../core/model/product/software-version';

const KNOWN: KnownSeries<'valkey'> = { kind: 'valkey', oldest: '8.1', newest: '9.1' };

/** A Valkey release series, optionally with a patch release. Series before 8.1 are rejected. */
export class ValkeyVersion extends SoftwareVersion<'valkey'> {
  /** Valkey 8.1. */
  public static readonly V8_1 = new ValkeyVersion(KNOWN, '8.1');
  /** Valkey 9.1. */
  public static readonly V9_1 = new ValkeyVersion(KNOWN, '9.1');

  /**
   * Parses a version. A series after 9.1 is treated like 9.1, with a warning.
   * @param version a series such as `9.1` or a release such as `9.1.0`
   * @throws ValidationError for anything else, and for an earlier series
   */
  public static of(version: string): ValkeyVersion {
    const way = `write e.g. '${KNOWN.newest}', and leave it out for an image of Redis`;
    return new ValkeyVersion(KNOWN, ValkeyVersion.checked(version, KNOWN, way));
  }
}
