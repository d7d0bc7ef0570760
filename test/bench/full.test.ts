import { parseMemoryMiB } from '../../bench/full/memory';
import { renderProgram } from '../../bench/full/program';
import { AT_REST, Result, summarise } from '../../bench/full/results';
import { isKept } from '../../bench/report';

const SIZE = { title: 'Kafka', gigabytes: 5, items: 2_000_000 };

const timed = (name: string, tenth: number, full: number): Result[] => [
  { name, stage: 'a tenth', seconds: [tenth] },
  { name, stage: 'full', seconds: [full] },
];
const listMissed = (results: readonly Result[], kills: readonly string[] = []): string[] =>
  summarise(SIZE, results, kills).figures.flatMap((figure) => (isKept(figure) ? [] : figure.what));

describe('the targets of a full cluster', () => {
  it.each([
    ['status', 3],
    ['diff', 3],
    ['lost disk', 10],
  ])('let %s take %d times as long, and no more', (name, times) => {
    expect(listMissed(timed(name, 2, 2 * times))).toEqual([]);
    expect(listMissed(timed(name, 2, 2 * times + 0.1))).toEqual([`Kafka: ${name}, full / a tenth`]);
  });

  it('are missed by a failed step, a lost message and a kill for memory', () => {
    const results: Result[] = [
      { name: 'backup', stage: 'a tenth', seconds: [1], confirmed: 9, lost: 1 },
      { name: 'backup', stage: 'full', failure: 'timeout' },
    ];
    expect(listMissed(results, ['kafka-1'])).toEqual([
      'Kafka: failed steps',
      'Kafka: confirmed messages lost',
      'Kafka: kills for memory',
    ]);
  });
});

describe('the sizing figures', () => {
  it('leave out the fixed cost', () => {
    const atRest: Result[] = [
      { name: AT_REST, stage: 'a tenth', peakMiB: 220 },
      { name: AT_REST, stage: 'full', peakMiB: 400 },
    ];
    expect(summarise(SIZE, [...atRest, ...timed('lost disk', 32, 50)], []).figures).toEqual(
      expect.arrayContaining([
        { what: 'Kafka: MiB at rest for each million more', value: 100 },
        { what: 'Kafka: lost disk, seconds for each GB more', value: 4 },
      ]),
    );
  });

  it.each(['cache 9\ntotal_rss_huge 0\ntotal_rss 2097152\n', 'file 9\nactive_anon 1\nanon 2097152\n'])(
    'leave out the page cache in %j',
    (stat) => {
      expect(parseMemoryMiB(stat)).toBe(2);
    },
  );
});

describe('the program of a full cluster', () => {
  it.each(['rabbitmq', 'kafka', 'valkey', 'rocketmq'])('adds its options to those of init %s', (kind) => {
    const program = renderProgram({ kind, props: { memoryMiB: 77 }, lines: [], endpoint: "''" });
    expect(program).toMatch(/^const cluster = .*"memoryMiB":77/m);
  });
});
