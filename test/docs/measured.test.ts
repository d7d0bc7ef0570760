import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTIONS, rowsOf, withSummaries } from '../../bench/figures-page';
import { ARCHITECTURE_NAMES } from '../../lib/environments/products/rabbitmq/architectures';
import { SITES_ARCHITECTURES } from '../../lib/environments/settings/site-settings';
import { pages, ROOT } from './repository';

const ROCKETMQ = ['rocketmq', 'rocketmq-2m-2s', 'rocketmq-2m-2s-sync'];
const figures = readFileSync(join(ROOT, 'docs/figures.md'), 'utf8');
const measurements = readFileSync(join(ROOT, 'docs/contributing/measurements.md'), 'utf8');

const timesIn = (text = ''): string[] => text.match(/[\d.]+ s\b/g) ?? [];
/** Reads a cell of a failover table, such as `14 (outage)`, which is in seconds. */
const secondsIn = (cell = ''): string[] => cell.match(/^[\d.]+/)?.map((seconds) => `${seconds} s`) ?? [];
const runs = rowsOf(measurements, 'architecture').map((row) => ({
  name: row['architecture'] ?? '',
  // The longest wait comes first.
  waits: timesIn(row['publishers waited at most']),
}));
const failovers = rowsOf(figures, 'Fault');

describe('the measurements', () => {
  it('have a run of each architecture', () => {
    const names = runs.map(({ name }) => name);
    expect(names.sort()).toEqual(
      [
        ...ARCHITECTURE_NAMES,
        ...SITES_ARCHITECTURES,
        ...ROCKETMQ,
        'kafka',
        'valkey',
        'valkey-stall',
        'valkey-wait',
        'valkey-wait-5s',
        'valkey-wait-all',
        'zookeeper',
      ].sort(),
    );
  });

  it('are what the page of figures shows', () => {
    const unaligned = (page: string): string => page.replace(/ +/g, ' ');
    expect(rowsOf(figures, 'Architecture')).toHaveLength(runs.length);
    expect(unaligned(figures)).toBe(unaligned(withSummaries(figures, measurements)));
  });

  it('answer each question of the table of speed', () => {
    const asked = QUESTIONS.map(({ what }) => what);
    expect(rowsOf(figures, 'What').map((row) => row['What'])).toEqual(expect.arrayContaining(asked));
  });

  it('give failover times to no other page', () => {
    const hasTimes = (text: string): boolean =>
      rowsOf(text, 'Fault').some((row) =>
        Object.values(row).some((cell) => timesIn(cell).length > 0 || /^[\d.]+$/.test(cell)),
      );
    const timed = pages().filter(({ text }) => hasTimes(text));
    expect(timed.map(({ path }) => path)).toEqual(['docs/figures.md']);
  });

  it.each(runs)('are the failover times of $name, the longest included', ({ name, waits }) => {
    const shown = failovers.flatMap((row) => secondsIn(row[`\`${name}\``]));
    expect(shown).toContain(waits[0]);
    expect(shown.filter((time) => !waits.includes(time))).toEqual([]);
  });
});
