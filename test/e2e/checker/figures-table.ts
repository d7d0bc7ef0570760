import { rowsOf, writeMeasurements } from '../../../bench/figures-page';
import { COLUMNS, Outcome, outcomeAsRow } from './report';

const HEADING = '## Checker';
const INTRODUCTION = `[The checker](checker.md) explains the columns.
\`npm run check -- --only NAME --minutes N --write\` writes a row.`;

/** Writes the table row of an outcome to the measurements and figures pages. */
export function keepRow(outcome: Outcome): void {
  const row = outcomeAsRow(outcome, new Date().toISOString().slice(0, 10));
  writeMeasurements((page) => withRow(page, row));
}

/** Returns `page` with `row` replacing the row that has the same first cell, or appended if there is none. */
export function withRow(page: string, row: readonly string[]): string {
  const sections = page.split(/^(?=## )/m);
  const index = sections.findIndex((section) => section.startsWith(`${HEADING}\n`));
  const rows = rowsOf(page, COLUMNS[0]).map((cells) => Object.values(cells));
  const place = rows.findIndex(([name]) => name === row[0]);
  const all = replaced(rows, place, row);
  const section = [
    HEADING,
    '',
    INTRODUCTION,
    '',
    line(COLUMNS),
    line(COLUMNS.map(() => '---')),
    ...all.map(line),
    '',
  ].join('\n');
  const others = sections.map((text) => `${text.trimEnd()}\n`);
  return replaced(others, index, section).join('\n');
}

/** `items` with `item` at `index`, or at the end when `index` is -1. */
function replaced<T>(items: readonly T[], index: number, item: T): T[] {
  return index === -1 ? [...items, item] : items.map((each, place) => (place === index ? item : each));
}

function line(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}
