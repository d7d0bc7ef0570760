/** Compares the files of a container with the declared ones, by their checksums. */
import { createHash } from 'node:crypto';
import { Copy } from './copies';

/** Prints `x` for each sum that fails and `.` for the others. Thousands of paths would not fit an answer. */
export const FAILED_LINES = `sed -e 's/.*: OK$/./' -e t -e 's/.*/x/' | tr -d '\\n'`;

/** The differing paths in a container, and whether an earlier delivery is still unapplied. */
export interface Difference {
  readonly paths: ReadonlySet<string>;
  readonly unapplied: boolean;
}

/** Reads a container's answer to the sums of `copies`. */
export function differenceIn(printed: string, copies: readonly Copy[]): Difference {
  const lines = printed.split('\n');
  const failed = copies.filter((_, index) => lines.at(-1)?.[index] === 'x');
  return { paths: new Set(failed.map(({ to }) => to)), unapplied: lines.includes('unapplied') };
}

/** Returns the `sha256sum` line of a file with `text`. */
export function sumOf(path: string, text: string): string {
  return `${digestOfText(text)}  ${path}`;
}

export function digestOfText(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
