import { FakeGroup } from './fake-group';
import type { Declared } from './fake-service';

interface Scenario {
  readonly title: string;
  readonly hosts: readonly string[];
  readonly exporters?: boolean;
  readonly grow?: readonly string[];
  readonly before?: Partial<Declared>;
  readonly change: Partial<Declared>;
  /** Reverts `change`, or applies another one. */
  readonly instead: Partial<Declared>;
  /** Hosts that are down when the roll-out begins. */
  readonly down?: readonly string[];
}

const OLD = {
  settings: { image: '1' },
  cookie: 'old',
  files: { '/x.conf': '1', '/x.json': '1', '/x.txt': '1' },
};
const THREE = ['a', 'b', 'c'];

const SCENARIOS: readonly Scenario[] = [
  { title: 'a file that needs nothing', hosts: THREE, change: { files: { '/x.txt': '2' } }, instead: OLD },
  { title: 'a reload', hosts: THREE, change: { files: { '/x.json': '2' } }, instead: OLD },
  {
    title: 'declarations',
    hosts: THREE,
    change: { files: { '/declared.json': '2' } },
    instead: { files: { '/declared.json': '3', '/x.conf': '2' } },
  },
  { title: 'a restart', hosts: THREE, change: { files: { '/x.conf': '2' } }, instead: OLD },
  {
    title: 'a restart of one host',
    hosts: ['a'],
    change: { files: { '/x.conf': '2', '/x.json': '2' } },
    instead: OLD,
  },
  { title: 'another image', hosts: THREE, change: { settings: { image: '2' } }, instead: OLD },
  {
    title: 'another image and files',
    hosts: THREE,
    change: { settings: { image: '2' }, files: { '/x.conf': '2' } },
    instead: { settings: { image: '1' }, files: { '/x.conf': '3', '/x.json': '3' } },
  },
  { title: 'a full stop', hosts: THREE, change: { cookie: 'new' }, instead: OLD },
  {
    title: 'a full stop with files and images',
    hosts: THREE,
    change: { cookie: 'new', settings: { image: '2' }, files: { '/x.conf': '2' } },
    instead: { cookie: 'newer' },
  },
  { title: 'growth', hosts: THREE, grow: ['d', 'e'], change: { files: { '/x.conf': '2' } }, instead: OLD },
  {
    title: 'several services a host',
    hosts: THREE,
    exporters: true,
    change: { files: { '/exporter/x.conf': '2', '/member/x.conf': '2', '/x.json': '2' } },
    instead: { files: { '/exporter/x.conf': '1', '/member/x.conf': '3', '/x.json': '1' } },
  },
  {
    title: 'a bad setting that is taken back',
    hosts: THREE,
    before: { files: { '/a/y.conf': 'hang', '/b/y.conf': 'alarm' } },
    change: { files: { '/a/y.conf': '', '/b/y.conf': '', '/x.conf': '2' } },
    instead: { files: { '/a/y.conf': '', '/b/y.conf': '', '/x.conf': '1' } },
  },
  {
    title: 'hosts that are down',
    hosts: THREE,
    down: ['b', 'c'],
    change: { files: { '/x.conf': '2' } },
    instead: OLD,
  },
];

/** The group of `scenario` with its change declared and not rolled out. */
async function begun(scenario: Scenario): Promise<FakeGroup> {
  const { hosts, exporters = false, grow = [], before = {}, change, down = [] } = scenario;
  const group = new FakeGroup(hosts, { exporters }).declare(OLD).declare(before);
  await group.deployed();
  for (const host of down) await group.service(host).stop();
  return group.forget().grow(grow).declare(change);
}

/**
 * Runs the roll-out twice. Lists the remaining problems and violations of the first run, and the actions of
 * the second.
 */
async function outcome(group: FakeGroup): Promise<readonly string[]> {
  await group.run();
  const left = [...group.remains, ...group.violations];
  await group.forget().run();
  return [...left, ...group.actions.filter((call) => call !== 'group joined')];
}

/**
 * Kills the roll-out of `scenario` at each point in turn, and calls `after` each time.
 * @returns the number of points, and the problems found after any of them
 */
async function killedAtEachPoint(
  scenario: Scenario,
  after: (group: FakeGroup) => Promise<void>,
): Promise<{ readonly points: number; readonly wrong: readonly string[] }> {
  const wrong: string[] = [];
  for (let point = 1; ; point += 1) {
    const group = await begun(scenario);
    if (await group.run(point)) return { points: point - 1, wrong };
    await after(group);
    wrong.push(...(await outcome(group)).map((what) => `killed at ${point}: ${what}`));
  }
}

describe('a run after a killed one', () => {
  it.each(SCENARIOS)('completes $title', async (scenario) => {
    const { points, wrong } = await killedAtEachPoint(scenario, () => Promise.resolve());
    expect(wrong).toEqual([]);
    expect(points).toBeGreaterThan(10);
  });

  it.each(SCENARIOS)('reverts $title', async (scenario) => {
    const { points, wrong } = await killedAtEachPoint(scenario, (group) => {
      group.declare(scenario.instead);
      return Promise.resolve();
    });
    expect(wrong).toEqual([]);
    expect(points).toBeGreaterThan(10);
  });

  it.each(SCENARIOS)('completes $title when it comes after some time', async (scenario) => {
    const { wrong } = await killedAtEachPoint(scenario, (group) => group.clock.pause(60_000));
    expect(wrong).toEqual([]);
  });

  it.each(SCENARIOS)('completes $title when it was killed as well', async (scenario) => {
    const { wrong } = await killedAtEachPoint(scenario, async (group) => {
      for (const point of [3, 17, 11, 29, 23]) await group.run(point);
    });
    expect(wrong).toEqual([]);
  });
});
