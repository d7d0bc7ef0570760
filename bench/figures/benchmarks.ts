/** Renders the results of `npm run bench`: the table of speed, and the full clusters. */
import { Question, QUESTIONS } from './questions';
import { Benchmark, Summary } from './results';
import { renderTable } from './table';

const FULL = 'Full ';

export function renderBenchmarks(benchmarks: readonly Benchmark[]): string {
  const full = benchmarks.filter(({ title }) => title.startsWith(FULL));
  return [
    '## Speed',
    `\`npm run bench -- --only BENCHMARK\` measures both sides of a row in one run, so compare only within a row. Each figure
is a median. A difference is "within the noise" if either median lies in the range of the other's runs.`,
    renderTable(
      ['What', 'Figure', 'Compared with', 'Benchmark'],
      QUESTIONS.flatMap((question) =>
        benchmarks.filter(({ title }) => title === question.part).map((each) => answer(question, each)),
      ),
    ),
    '## Full clusters',
    `These clusters run on Docker under numbered traffic. Each time is one run of a whole command, and a fault lasts until
all replicas have caught up. Memory is the peak of the largest server, without the page cache.`,
    full.map((each) => `- ${nameOf(each)}: ${each.method[0]}`).join('\n'),
    renderTable(['Step', 'Time', 'Longest publisher wait', 'Memory'], full.flatMap(listSteps)),
    ...benchmarks.filter(({ title }) => title === 'Redelivery').flatMap(renderRedelivery),
  ].join('\n\n');
}

function renderRedelivery(benchmark: Benchmark): readonly string[] {
  const loops = benchmark.measurements.flatMap(({ what }) => /^.*(?=: grown$)/.exec(what) ?? []);
  const rows = loops.map((loop) => {
    const cells = ['per redelivery', 'per hour', 'afterwards'].map((column) => {
      const summary = findSummary(benchmark, `${loop}: ${column}`);
      return summary && format(summary);
    });
    return [loop, cells[0] ?? '', cells[1] ?? 'Does not grow', cells[2] ?? ''];
  });
  return [
    '## A message that keeps returning',
    `${benchmark.method.join(' ')} The benchmark is ${nameOf(benchmark)}.`,
    renderTable(['RabbitMQ, and what the consumer does', 'Per redelivery', 'Per hour', 'Afterwards'], rows),
  ];
}

function answer({ what, answer: name, beside }: Question, benchmark: Benchmark): readonly string[] {
  const ours = findSummary(benchmark, name);
  const figure = ours ?? benchmark.figures.find((each) => each.what === name);
  if (figure === undefined) throw new Error(`nothing is measured as "${name}": correct QUESTIONS`);
  const shown = 'value' in figure ? `${figure.value.toFixed(1)} s` : format(figure);
  const cells = [what, `**${shown}**${markSingleRun(ours)}`];
  if (beside === undefined) return [...cells, '', nameOf(benchmark)];
  const other = findSummary(benchmark, beside[0]);
  if (other === undefined) throw new Error(`nothing is measured as "${beside[0]}": correct QUESTIONS`);
  const isNoise = ours !== undefined && (isInRange(ours, other) || isInRange(other, ours));
  const comparison = `${format(other)} ${beside[1]}${markSingleRun(other)}`;
  return [...cells, isNoise ? `${comparison}; within the noise` : comparison, nameOf(benchmark)];
}

function listSteps(benchmark: Benchmark): readonly (readonly string[])[] {
  const steps = benchmark.measurements.flatMap(({ what }) => /^.*(?=, full: memory$)/.exec(what) ?? []);
  return steps.map((step) => [
    `${benchmark.title.slice(FULL.length)}: ${step}`,
    ...['full', 'full: longest wait', 'full: memory'].map((column) => {
      const name = `${step}, ${column}`;
      if (benchmark.remarks.some((remark) => remark.startsWith(`${name}: FAILED`))) return 'Failed';
      const summary = findSummary(benchmark, name);
      return summary === undefined ? '' : format(summary);
    }),
  ]);
}

function findSummary({ measurements }: Benchmark, name: string): Summary | undefined {
  return measurements.find(({ what }) => what === name);
}

function isInRange({ median }: Summary, { lowest, highest }: Summary): boolean {
  return lowest <= median && median <= highest;
}

function markSingleRun(summary: Summary | undefined): string {
  return summary?.runs === 1 ? ' (one run)' : '';
}

function format({ median, unit }: Summary): string {
  if (unit === 's' || (unit === 'ms' && median >= 100))
    return `${(unit === 'ms' ? median / 1000 : median).toFixed(1)} s`;
  return `${Math.round(median).toLocaleString('en-US')} ${unit}`;
}

function nameOf({ command }: Benchmark): string {
  return `\`${command.replace('npm run bench -- --only ', '')}\``;
}
