/** How `alignColumns` treats cells. */
interface Layout {
  /** The indexes of the columns that are aligned to the right. @default none */
  readonly right?: readonly number[];
  /** A longer cell widens no column, and shifts only its own line. @default no limit */
  readonly maxCharacters?: number;
}

/** Returns a line for each row. Leaves out empty columns, and lets a short row's last cell span the rest. */
export function alignColumns(
  rows: readonly (readonly string[])[],
  { right = [], maxCharacters = Infinity }: Layout = {},
): readonly string[] {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [column, { length }] of row.entries()) {
      if (length <= maxCharacters && (column < row.length - 1 || right.includes(column)))
        widths[column] = Math.max(widths[column] ?? 0, length);
    }
  }
  const pad = (cell: string, column: number): string =>
    cell[right.includes(column) ? 'padStart' : 'padEnd'](widths[column] ?? 0);
  return rows.map((row) => row.map(pad).filter(Boolean).join('  ').trimEnd());
}
