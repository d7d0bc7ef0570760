import { begin, end } from '../../lib/docker/agent/ownership';
import { provideVolumes, releaseVolumes } from '../../lib/docker/agent/volumes';
import { AGENT_GROUP, FakeEngine } from './fake-engine';

const labels = { 'cdktf-brokers.stack': 'local', 'cdktf-brokers.network': 'net' };
const previous = { 'mq-1-data': 'mq', 'mq-2-data': 'mq', 'cache-1-data': 'cache' };
const VOLUMES = [...Object.keys(previous), 'earlier-1-data'].sort();
const SHRUNK = { previous, declared: ['mq-1-data', 'cache-1-data'], groups: ['mq', 'cache'] };
const WITHOUT_MQ = { previous, declared: ['cache-1-data'], groups: ['cache'] };
let printed: string[];

function createEngine(copyCode = 0): FakeEngine {
  return new FakeEngine((line) => {
    if (line.startsWith('volume ls')) return { stdout: VOLUMES.join('\n') };
    if (line.endsWith('{{.Image}}')) return { stdout: 'sha256:1\n' };
    return line.startsWith('run') ? { code: copyCode, stderr: 'No space left on device' } : undefined;
  });
}

beforeEach(() => {
  printed = [];
  const print = vi.spyOn(console, 'log').mockImplementation((line: string) => printed.push(line));
  return () => {
    print.mockRestore();
    vi.unstubAllEnvs();
  };
});

it('a missing volume is created once, with the labels of its platform and its software', async () => {
  const engine = createEngine();
  expect(await provideVolumes(engine, AGENT_GROUP)).toEqual([]);
  expect(engine.with('volume create')).toEqual([
    'volume create --label=cdktf-brokers.stack=stack --label=cdktf-brokers.software=app data',
  ]);
});

it('a removed cluster keeps its volumes', async () => {
  const engine = createEngine();
  await releaseVolumes(engine, { labels, deletesData: false }, WITHOUT_MQ);
  expect(engine.asked).toEqual(engine.with('volume ls'));
  expect(printed).toContain('To delete the data: docker volume rm mq-1-data mq-2-data');
});

it.each([
  [WITHOUT_MQ, 'mq-1-data mq-2-data'],
  [SHRUNK, 'mq-2-data'],
])("removalPolicy 'delete' deletes only what this deploy removes (%#)", async (change, deleted) => {
  const engine = createEngine();
  await releaseVolumes(engine, { labels, deletesData: true }, change);
  expect(engine.with('volume rm')).toEqual([`volume rm --force ${deleted}`]);
});

it('the volume of a host that has left is deleted only after its copy', async () => {
  const engine = createEngine();
  await releaseVolumes(engine, { labels, deletesData: false }, SHRUNK);
  expect(engine.asked.slice(-2)).toEqual([
    expect.stringMatching(/--volume=mq-2-data:\/from:ro --volume=mq-2-data\.left-\d{8}T\d{6}Z:\/to /),
    'volume rm --force mq-2-data',
  ]);
  const full = createEngine(1);
  await expect(releaseVolumes(full, { labels, deletesData: false }, SHRUNK)).rejects.toThrow('No space left');
  expect(full.with('volume rm')).toEqual([expect.stringContaining(' mq-2-data.left-')]);
});

it('a destroy keeps all volumes, and a new state reuses them only with the entry that it prints', async () => {
  const engine = createEngine();
  await end(engine, { labels, deletesData: false }, 'local');
  const request = { labels, network: 'net' };
  await expect(begin(engine, request, 'local')).rejects.toThrow(`docker volume rm ${VOLUMES.join(' ')}`);
  vi.stubEnv('BROKERS_TAKE_OVER', /BROKERS_TAKE_OVER=(\S+)/.exec(printed.join('\n'))?.[1]);
  await begin(engine, request, 'local');
  expect(engine.with('volume rm')).toEqual([]);
});

it("a destroy with removalPolicy 'delete' deletes all volumes of the platform", async () => {
  const engine = createEngine();
  await end(engine, { labels, deletesData: true }, 'local');
  expect(engine.with('volume rm')).toEqual([`volume rm --force ${VOLUMES.join(' ')}`]);
});
