const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** Formats a size with at most one decimal, in the smallest binary unit in which it stays below 1024. */
export function formatBytes(bytes: number): string {
  const amountIn = (power: number): number => Number((bytes / 1024 ** power).toFixed(1));
  const power = UNITS.findIndex((unit, index) => amountIn(index) < 1024 || unit === UNITS.at(-1));
  return `${amountIn(power)} ${UNITS[power]}`;
}
