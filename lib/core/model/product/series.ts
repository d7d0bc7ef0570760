const NUMERIC_ORDER = new Intl.Collator('en', { numeric: true });

/** Compares two series or releases numerically, oldest first: `3.9` comes before `3.10`. */
export function compareSeries(one: string, other: string): number {
  return NUMERIC_ORDER.compare(one, other);
}

/** Returns the warning for a `version` later than `newest`, the newest series that this library knows. */
export function newerSeriesWarning(version: string, newest: string): string {
  return (
    `version ${version} is newer than the newest that this library supports, ${newest}, and is ` +
    'configured the same way: read its release notes, and look for a newer release of this library'
  );
}
