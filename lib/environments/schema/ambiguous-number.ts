/**
 * An unquoted YAML value that is a number, but not in the usual spelling: `0571`, `1.10`, `1e3`, or an id
 * that would be rounded. It is accepted only for a setting that is known to be a number.
 */
export class AmbiguousNumber {
  public constructor(
    public readonly written: string,
    public readonly value: number,
  ) {}

  /** Says what to write, as a key or as a value. */
  public describe(): string {
    const { written, value } = this;
    return (
      `YAML reads ${written} as the number ${value}: write '${written}' in quotes to keep it as written, ` +
      `or write ${value} if that is meant or already deployed`
    );
  }
}

/** Describes each ambiguous number in `value` as `path: reason`. */
export function listAmbiguousNumbers(value: unknown, path: readonly string[] = []): readonly string[] {
  if (value instanceof AmbiguousNumber) return [`${path.join('.')}: ${value.describe()}`];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, member]) => listAmbiguousNumbers(member, [...path, key]));
}
