/** Below zero when series `one` is older than `other`, zero when they are the same, e.g. `3.10` and `3.9`: above zero. */
export function compareSeries(one: string, other: string): number {
  const [major = 0, minor = 0] = one.split('.').map(Number);
  const [otherMajor = 0, otherMinor = 0] = other.split('.').map(Number);
  return major - otherMajor || minor - otherMinor;
}

/** Warning for a `version` that is later than `newest`, the newest series that this library was made for. */
export function newerSeriesWarning(version: string, newest: string): string {
  return (
    `version ${version} is newer than the newest that this library was made for, ${newest}, and gets what that one gets: ` +
    'read its release notes, and look for a newer release of this library'
  );
}
