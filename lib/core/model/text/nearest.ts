/** The largest edit distance that still looks like one typo: an extra letter, a swap, a plural, a unit. */
const MAX_EDITS = 3;

/** The shortest string that counts as a prefix of a longer name. */
const MIN_PREFIX_CHARACTERS = 4;

/**
 * Finds the name that was most likely meant, e.g. `memoryMiB` for `memoryMib`, `intervalSeconds` for
 * `interval`. Of equally near names, prefers one with the same first two letters, and then the first.
 * Returns nothing when no name is near.
 */
export function nearest(name: string, names: readonly string[]): string | undefined {
  const limit = Math.min(MAX_EDITS, Math.ceil(name.length / 3));
  let best: { readonly candidate: string; readonly rank: number } | undefined;
  for (const candidate of names) {
    const edits = editsBetween(name.toLowerCase(), candidate.toLowerCase());
    const rank = edits + (candidate.startsWith(name.slice(0, 2)) ? 0 : 0.5);
    if (edits <= limit && (best === undefined || rank < best.rank)) best = { candidate, rank };
  }
  if (best !== undefined || name.length < MIN_PREFIX_CHARACTERS) return best?.candidate;
  return names.find((candidate) => candidate.toLowerCase().startsWith(name.toLowerCase()));
}

/** Counts the letters to add, remove, change or swap until `a` is `b` (optimal string alignment). */
function editsBetween(a: string, b: string): number {
  let beforeLast: readonly number[] = [];
  let last: readonly number[] = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row += 1) {
    const next = [row];
    for (let column = 1; column <= b.length; column += 1) {
      const same = a[row - 1] === b[column - 1];
      const swapped = row > 1 && column > 1 && a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1];
      next.push(
        Math.min(
          readDistance(last, column) + 1,
          readDistance(next, column - 1) + 1,
          readDistance(last, column - 1) + (same ? 0 : 1),
          swapped ? readDistance(beforeLast, column - 2) + 1 : Infinity,
        ),
      );
    }
    beforeLast = last;
    last = next;
  }
  return readDistance(last, b.length);
}

function readDistance(row: readonly number[], column: number): number {
  return row[column] ?? Infinity;
}
