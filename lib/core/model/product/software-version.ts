import { ValidationError } from '../errors';
import { compareSeries, newerSeriesWarning } from './series';

/** The release series of a product that this library supports. */
export interface KnownSeries<Kind extends string = string> {
  readonly kind: Kind;
  readonly oldest: string;
  readonly newest: string;
}

/** A release series, optionally with a patch version. A series newer than the known ones causes a warning. */
export abstract class SoftwareVersion<Kind extends string = string> {
  /**
   * Returns `version` if it is a valid series or release that is not too old.
   * @param fix the fix, which ends the error message
   * @throws ValidationError for anything else
   */
  protected static checked(version: string, { oldest }: KnownSeries, fix: string): string {
    if (/^\d+\.\d+(?:\.\d+)?$/.test(version) && compareSeries(version, oldest) >= 0) return version;
    throw new ValidationError(
      `${this.name}.of`,
      `version must be ${oldest} or later, got "${version}": ${fix}`,
    );
  }

  /** Names the software, e.g. `kafka`. */
  public readonly kind: Kind;
  /** The series, e.g. `4.3`. */
  public readonly line: string;
  private readonly newest: string;
  private readonly text: string;

  protected constructor(known: KnownSeries<Kind>, version: string) {
    this.kind = known.kind;
    this.newest = known.newest;
    this.text = version;
    this.line = this.text.split('.', 2).join('.');
  }

  /** Whether this library supports the series. */
  public get isKnown(): boolean {
    return compareSeries(this.line, this.newest) <= 0;
  }

  /** Text of the warning for a series that is not known. @internal */
  public get newerSeriesWarning(): string {
    return newerSeriesWarning(this.text, this.newest);
  }

  /** Returns the version as precisely as it was given: `4.3` or `4.3.6`. */
  public toString(): string {
    return this.text;
  }
}
