import { renderBenchmarks } from '../../bench/figures/benchmarks';
import { PRODUCTS, renderFaults } from '../../bench/figures/faults';
import { FaultRun, Results, withBenchmark, withFaultRun } from '../../bench/figures/results';
import { Part } from '../../bench/report';

const NONE: Results = { faultRuns: [], benchmarks: [] };
const CIRCUMSTANCES = {
  date: '2026-01-02',
  command: 'npm run bench -- --only boot',
  machine: '2 cores, 24 GiB',
  load: 0.12,
};

const createPart = (ours: number[], other: number[]): Part => ({
  title: 'Boot',
  method: ['How.'],
  programs: ['Program 1.0'],
  measurements: [
    { what: 'boot to healthy', unit: 's', values: ours },
    { what: 'empty user data', unit: 's', values: other },
  ],
  figures: [{ what: 'ratio', value: 1.2, bound: { atMost: 1.5 } }],
  remarks: [],
});

const createRun = (architecture: string, changes: Partial<FaultRun> = {}): FaultRun => ({
  architecture,
  date: '2026-01-02',
  minutes: 4.6,
  seed: 1,
  programs: ['Broker 1.0'],
  confirmed: 12_345,
  lost: 0,
  violations: [],
  faults: [
    { fault: 'stop master', times: 2, publisherSeconds: 30.4, consumerSeconds: 31 },
    { fault: 'kill master', times: 1, publisherSeconds: 6.6, consumerSeconds: 7.2 },
  ],
  ...changes,
});
const DEFAULT_RUNS = PRODUCTS.map(({ runs }) => createRun(Object.keys(runs)[0] ?? ''));

const render = (part: Part): string => renderBenchmarks(withBenchmark(NONE, part, CIRCUMSTANCES).benchmarks);

describe('the results', () => {
  it('replace a benchmark in its place, and keep the others', () => {
    const parts = [
      createPart([1], [2]),
      { ...createPart([3], [4]), title: 'Synth' },
      createPart([5, 9, 6], [7]),
    ];
    const { benchmarks } = parts.reduce((all, part) => withBenchmark(all, part, CIRCUMSTANCES), NONE);
    expect(benchmarks.map(({ title, measurements }) => [title, measurements[0]])).toEqual([
      ['Boot', { what: 'boot to healthy', unit: 's', median: 6, lowest: 5, highest: 9, runs: 3 }],
      ['Synth', expect.objectContaining({ median: 3 })],
    ]);
  });

  it('have one run of each architecture', () => {
    const runs = [createRun('quorum'), createRun('warren'), createRun('quorum', { lost: 3 })];
    expect(runs.reduce(withFaultRun, NONE).faultRuns).toEqual([runs[2], runs[1]]);
  });
});

describe('the page', () => {
  it.each([
    { ours: [1, 3, 2], other: [3, 4, 5], cells: '**2.0 s** | 4.0 s for empty machines' },
    { ours: [1, 3, 2], other: [1, 4, 5], cells: '**2.0 s** | 4.0 s for empty machines; within the noise' },
    { ours: [1, 5, 2], other: [3, 4, 5], cells: '**2.0 s** | 4.0 s for empty machines; within the noise' },
    { ours: [2], other: [3, 4, 5], cells: '**2.0 s** (one run) | 4.0 s for empty machines' },
    { ours: [1, 3, 2], other: [4], cells: '**2.0 s** | 4.0 s for empty machines (one run)' },
  ])('shows $ours against $other as $cells', ({ ours, other, cells }) => {
    expect(render(createPart(ours, other))).toContain(`until healthy | ${cells} | \`boot\` |`);
  });

  it('shows every fault of a run, and its length', () => {
    const page = renderFaults([
      ...DEFAULT_RUNS,
      createRun('warren', { violations: ['lost: 2 (at most 0)'] }),
    ]);
    expect(page).toContain('| 2026-01-02, Broker 1.0 | 4.6 | 12,345 | **0** |');
    expect(page).toContain('| kill master | 1 | 6.6 s | 7.2 s |\n| stop master | 2 | 30 s | 31 s |');
    expect(page).toContain('- `warren`: kill master 6.6 s; stop master 30 s');
    expect(page).toContain('**Missed** in `warren`: lost: 2 (at most 0).');
    expect(page).toContain('Not measured: `kafka-fast`.');
  });

  it('needs the default settings of each product', () => {
    const runs = DEFAULT_RUNS.map((run) => (run.architecture === 'kafka' ? createRun('kafka-fast') : run));
    expect(() => renderFaults(runs)).toThrow('Kafka has no run with default settings');
  });
});
