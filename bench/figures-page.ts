import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../scripts/load';
import { Part, partAsMarkdown } from './report';

const MEASUREMENTS = join(ROOT, 'docs/contributing/measurements.md');
const FIGURES = join(ROOT, 'docs/figures.md');
const INTRODUCTION = `# Measurements

The details behind the [figures](../figures.md). Each section is written by its command with \`--write\`.
Results from a busy machine are unreliable, so each section gives the load before its run.
`;

/** A row of the speed table: a user's question, and the measurement that answers it. */
interface Question {
  readonly what: string;
  /** Heading on the measurements page. */
  readonly part: string;
  /** A measurement of that part, or one of its figures in seconds. */
  readonly answer: string;
  /** Another measurement to compare with, and the label that follows its value. */
  readonly beside?: readonly [answer: string, words: string];
}

/** The rows of the speed table, in order. */
export const QUESTIONS: readonly Question[] = [
  { what: 'Install from a git URL', part: 'Newcomer', answer: 'install from a git URL' },
  {
    what: 'RabbitMQ: empty folder to a cluster, without a registry',
    part: 'Newcomer',
    answer: 'empty folder to serving',
  },
  {
    what: 'RabbitMQ: the first `npm run demo`, without a registry',
    part: 'Demo',
    answer: 'first demo',
    beside: ['first demo of the earlier release', 'at commit `e0c854b0`'],
  },
  {
    what: 'RabbitMQ: `cdktf diff` of five hosts, without changes',
    part: 'Diff',
    answer: 'empty diff',
    beside: ['one Docker network', 'for one Docker network alone'],
  },
  {
    what: 'RabbitMQ: `status` of five hosts',
    part: 'Status',
    answer: 'status of five hosts',
    beside: ['first status, with the synth', 'with a synth'],
  },
  {
    what: 'RabbitMQ: `status` with 1,000 quorum queues',
    part: 'Queues',
    answer: 'status, 1,000 queues',
    beside: ['status, 100 queues', 'with 100'],
  },
  {
    what: 'RabbitMQ: restart three brokers with 1,000 quorum queues',
    part: 'Queues',
    answer: 'rolling restart, 1,000 queues',
    beside: ['rolling restart, 100 queues', 'with 100'],
  },
  {
    what: 'RabbitMQ: deploy three brokers and two proxies',
    part: 'Deploy',
    answer: 'cdktf deploy',
    beside: ['docker run', 'with plain `docker run`'],
  },
  {
    what: 'RabbitMQ: three bare servers to a cluster, over SSH',
    part: 'Servers',
    answer: 'cdktf deploy',
    beside: ['script', 'with a shell script'],
  },
  { what: 'RocketMQ: deploy two groups of two brokers', part: 'RocketMQ', answer: 'cdktf deploy' },
  { what: 'Kafka: deploy three brokers and three controllers', part: 'Kafka', answer: 'cdktf deploy' },
  {
    what: 'RabbitMQ: boot five ECS machines until healthy',
    part: 'Boot',
    answer: 'boot to healthy',
    beside: ['empty user data', 'for empty machines'],
  },
  {
    what: 'RabbitMQ: restart one broker in a deploy',
    part: 'Day two',
    answer: 'day two: seconds a broker that restarts',
  },
  { what: 'RabbitMQ: grow from three nodes to five', part: 'Day two', answer: 'three nodes become five' },
  { what: 'RabbitMQ: shrink from five nodes to three', part: 'Day two', answer: 'five nodes become three' },
  {
    what: 'RabbitMQ: longest publisher wait during these three',
    part: 'Day two',
    answer: 'day two: longest wait of all, seconds',
  },
  {
    what: 'RabbitMQ: send to a quorum queue through the proxies',
    part: 'Throughput',
    answer: 'through our proxies',
    beside: ['direct to the first broker', 'without proxies'],
  },
  {
    what: 'RabbitMQ: send with monitoring, in a separate run',
    part: 'Monitoring',
    answer: 'with monitoring',
    beside: ['without monitoring', 'without'],
  },
  {
    what: 'RocketMQ: send through the proxies',
    part: 'RocketMQ',
    answer: 'through the proxies',
    beside: ['direct to the brokers', 'without proxies'],
  },
  {
    what: 'RocketMQ: `status` of three hosts',
    part: 'Status of each product',
    answer: 'rocketmq: status',
    beside: ['rocketmq: cdktf synth', 'for `cdktf synth`'],
  },
  {
    what: 'Kafka: `status` of three hosts',
    part: 'Status of each product',
    answer: 'kafka: status',
    beside: ['kafka: cdktf synth', 'for `cdktf synth`'],
  },
  ...['RabbitMQ, a tenth', 'RabbitMQ, full', 'Kafka, a tenth', 'RocketMQ, a tenth'].map(
    (cluster): Question => ({
      what: `${cluster}: a rolling change`,
      part: 'Rolling changes',
      answer: `${cluster}: cdktf deploy`,
      beside: [`${cluster}: script`, 'with a script'],
    }),
  ),
  {
    what: 'RocketMQ: CPU time per second without clients',
    part: 'Idle RocketMQ',
    answer: 'CPU time per second',
  },
  {
    what: 'Kafka: send with `acks=all`',
    part: 'Kafka',
    answer: 'our cluster',
    beside: ['the cluster by hand', 'on a manually built cluster'],
  },
  {
    what: 'Valkey: back up 1 GB',
    part: 'Backup',
    answer: 'backup of 1 GB',
    beside: ['backup of 100 MB', 'for 100 MB'],
  },
  { what: 'Synthesise 300 nodes', part: 'Synth', answer: '300 nodes', beside: ['30 nodes', 'for 30'] },
  {
    what: 'Plan 4,000 queues with their bindings',
    part: 'Plans',
    answer: 'first plan, 4,000 queues',
    beside: ['first plan, 1,000 queues', 'for 1,000'],
  },
  {
    what: 'RabbitMQ: a plan that asks five hosts on Docker',
    part: 'Host checks',
    answer: 'plan that asks the hosts',
    beside: ['plan without the flag', 'without asking them'],
  },
];

/** When and on which machine a part was measured. */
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

/** Returns the measurements page with the section for `part` replaced or added. */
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

/** Applies `change` to the measurements page, and updates the figures page from the result. */
export function writeMeasurements(change: (page: string) => string): void {
  const measurements = change(readFileSync(MEASUREMENTS, 'utf8'));
  writeFileSync(MEASUREMENTS, measurements);
  writeFileSync(FIGURES, withSummaries(readFileSync(FIGURES, 'utf8'), measurements));
  execFileSync(join(ROOT, 'node_modules/.bin/oxfmt'), [MEASUREMENTS, FIGURES]);
}

/** Returns the figures page with its tables of speed, faults and full clusters generated from `measurements`. */
export function withSummaries(figures: string, measurements: string): string {
  const sections = measurements.split(/^(?=## )/m);
  const speed = QUESTIONS.flatMap((question) => answerRows(question, sections));
  const faults = rowsOf(measurements, 'architecture').map((row) => [
    row['architecture'],
    row['confirmed'],
    row['lost'],
  ]);
  const full = sections.flatMap(listFullClusterRows);
  return withRows(withRows(withRows(figures, 'Speed', speed), 'Faults', faults), 'Full clusters', full);
}

/** Returns a row for each step of a full cluster, or none if `section` is about something else. */
function listFullClusterRows(section: string): string[][] {
  const [, product] = /^## Full (\w+)\n/.exec(section) ?? [];
  if (product === undefined) return [];
  const steps = rowsOf(section, 'measured').flatMap(
    (row) => /^.*(?=, full: memory$)/.exec(row['measured'] ?? '') ?? [],
  );
  return steps.map((step) => [
    `${product}: ${step}`,
    ...['a tenth', 'full', 'full: longest wait', 'a tenth: memory', 'full: memory'].map((column) =>
      section.includes(`- ${step}, ${column}: FAILED`)
        ? 'Failed'
        : (findMeasurement(section, `${step}, ${column}`)?.['median'] ?? ''),
    ),
  ]);
}

/** Returns the row for `question`, or no row if its part has not been measured yet. */
function answerRows({ what, part, answer, beside }: Question, sections: readonly string[]): string[][] {
  const section = sections.find((text) => text.startsWith(`## ${part}\n`));
  if (section === undefined) return [];
  const figure = `**${valueOf(section, answer)}**${markSingleRun(section, answer)}`;
  if (beside === undefined) return [[what, figure, '', benchmarkOf(section)]];
  const [other, label] = beside;
  const comparison = `${valueOf(section, other)} ${label}${markSingleRun(section, other)}`;
  const isNoise = isInRangeOf(section, answer, other) || isInRangeOf(section, other, answer);
  return [[what, figure, isNoise ? `${comparison}; within the noise` : comparison, benchmarkOf(section)]];
}

function findMeasurement(section: string, name: string): Record<string, string> | undefined {
  return rowsOf(section, 'measured').find((row) => row['measured'] === name);
}

function markSingleRun(section: string, name: string): string {
  return findMeasurement(section, name)?.['runs'] === '1' ? ' (one run)' : '';
}

/** Returns whether the median of the measurement `name` lies in the range of the runs of `other`. */
function isInRangeOf(section: string, name: string, other: string): boolean {
  const median = Number.parseFloat(findMeasurement(section, name)?.['median'] ?? '');
  const [lowest, highest] = findMeasurement(section, other)?.['range']?.split(' to ') ?? [];
  return Number(lowest) <= median && median <= Number(highest);
}

/**
 * Formats a measurement or a figure of `section` in seconds, or in messages per second.
 * @throws Error when the section has none of that name
 */
function valueOf(section: string, name: string): string {
  const text =
    findMeasurement(section, name)?.['median'] ??
    rowsOf(section, 'figure').find((row) => row['figure'] === name)?.['of medians'];
  if (text === undefined) throw new Error(`nothing is measured as "${name}": correct QUESTIONS`);
  const value = Number.parseFloat(text.replaceAll('*', ''));
  if (text.endsWith(' messages/s')) return `${value.toLocaleString('en-US')} messages/s`;
  return `${(text.endsWith(' ms') ? value / 1000 : value).toFixed(1)} s`;
}

function benchmarkOf(section: string): string {
  const [, name] = /`npm run bench -- --only ([\w-]+)/.exec(section) ?? [];
  return name === undefined ? '' : `\`${name}\``;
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
