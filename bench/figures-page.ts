import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../scripts/load';
import { Part, partAsMarkdown } from './report';

const MEASUREMENTS = join(ROOT, 'docs/contributing/measurements.md');
const FIGURES = join(ROOT, 'docs/figures.md');
const INTRODUCTION = `# Measurements

The details behind the [figures](../figures.md). Each section is written by its command with \`--write\`.
Results from a busy machine say little, so each section gives the load before its run.
`;

/** When and on what a part was measured. */
export interface Circumstances {
  /** `YYYY-MM-DD` */
  readonly date: string;
  /** The command that measures this part. */
  readonly command: string;
  /** E.g. `2 cores, 24 GiB`. */
  readonly machine: string;
  /** Load average before the run. */
  readonly load: number;
}

/** Returns the page of measurements with the section of `part` replaced or added. */
export function withPart(page: string, part: Part, circumstances: Circumstances): string {
  const { date, command, machine, load } = circumstances;
  const section = [
    `## ${part.title}`,
    '',
    `${date}, \`${command}\`, ${machine}, load before ${load.toFixed(1)}; ${part.programs.join(', ')}.`,
    '',
    partAsMarkdown(part),
    '',
  ].join('\n');
  const [, ...old] = page.split(/^(?=## )/m);
  const sections = old.map((text) => `${text.trimEnd()}\n`);
  const index = sections.findIndex((text) => text.startsWith(`## ${part.title}\n`));
  if (index === -1) sections.push(section);
  else sections[index] = section;
  return [INTRODUCTION, ...sections].join('\n');
}

/** Applies `change` to the page of measurements, and updates the page of figures from the result. */
export function writeMeasurements(change: (page: string) => string): void {
  const measurements = change(readFileSync(MEASUREMENTS, 'utf8'));
  writeFileSync(MEASUREMENTS, measurements);
  writeFileSync(FIGURES, withSummaries(readFileSync(FIGURES, 'utf8'), measurements));
  execFileSync(join(ROOT, 'node_modules/.bin/oxfmt'), [MEASUREMENTS, FIGURES]);
}

/** Returns the page of figures with its tables of speed and faults derived from `measurements`. */
export function withSummaries(figures: string, measurements: string): string {
  const speed = measurements.split(/^(?=## )/m).flatMap((section) => {
    const [command] = /`npm run bench[^`]*`/.exec(section) ?? [];
    return rowsOf(section, 'figure').map((row) => {
      const missed = row['']?.startsWith('MISSED') === true ? ': MISSED' : '';
      return [row['figure'], row['of medians'], `${row['bound']}${missed}`, command];
    });
  });
  const faults = rowsOf(measurements, 'architecture').map((row) => [
    row['architecture'],
    row['confirmed'],
    row['lost'],
    // The longest wait comes first.
    row['publishers waited at most']?.replace(/ s ([^,]*).*/, ' s ($1)'),
    row['promises'],
  ]);
  return withRows(withRows(figures, 'Speed', speed), 'Faults', faults);
}

/** Reads the rows of all tables whose first column is `firstColumn`. Each row has its cells by column. */
export function rowsOf(page: string, firstColumn: string): Record<string, string>[] {
  return (page.match(/(?:^\|.*\n)+/gm) ?? []).flatMap((table) => {
    const [columns = [], , ...rows] = table.trimEnd().split('\n').map(cellsOf);
    if (columns[0] !== firstColumn) return [];
    return rows.map((cells) => Object.fromEntries(columns.map((name, index) => [name, cells[index] ?? ''])));
  });
}

function cellsOf(line: string): string[] {
  return line.split(/ *\| */).slice(1, -1);
}

/** Replaces the rows of the first table below `heading`. */
function withRows(page: string, heading: string, rows: readonly (readonly (string | undefined)[])[]): string {
  const table = new RegExp(String.raw`(^## ${heading}\n[^]*?^\| -.*\n)(?:\|.*\n)*`, 'm');
  return page.replace(
    table,
    (_, head: string) => head + rows.map((row) => `| ${row.join(' | ')} |\n`).join(''),
  );
}
