import { leave } from '../../lib/docker/agent/leave';
import { AgentGroup } from '../../lib/docker/agent/request';
import { CommandResult } from '../../lib/rollout/agent/engine/engine';
import { AGENT_GROUP, FakeEngine } from './fake-engine';

const GROUP: AgentGroup = { ...AGENT_GROUP, leaveCommand: ['leave'] };
const MEMBERS = ['app-1', 'app-2', 'app-3', 'app-4'];
const NOTE = /^exec (\S+) sh -c .*echo 'restart app' >>\/run\/brokers\/unapplied/;
const TAKEN_BACK = /^exec (\S+) sh -c sed -i '\$d' \/run\/brokers\/unapplied/;
/** Responds to a query for the labels of a service or of an address holder. */
const [SERVICE_LABELS, HOLDER_LABELS] = [{ stdout: 'app\n{}\n' }, { stdout: 'app\n\n' }];

/**
 * An engine on which all containers but `down` are running. The leave command for `host` returns `answer`.
 */
function engineWith(host = '', answer: Partial<CommandResult> = {}, down = ''): FakeEngine {
  return new FakeEngine((line) => {
    if (line.startsWith(`exec app-1 env LEAVING=1 leave ${host} `)) return answer;
    if (!line.startsWith('inspect')) return undefined;
    if (line.includes('.Labels')) return SERVICE_LABELS;
    return { stdout: line.endsWith(` ${down}`) ? 'exited 1 0 now\n' : 'running 0 0 now\n' };
  });
}

/** The hosts of the matching lines, in order. */
const hostsIn = (engine: FakeEngine, line: RegExp): readonly (string | undefined)[] =>
  engine.asked.flatMap((asked) => {
    const found = line.exec(asked);
    return found === null ? [] : [found[1]];
  });

const listLeaves = (engine: FakeEngine): readonly string[] =>
  engine.with('exec').filter((line) => !line.includes('rollout-await-removal'));

beforeEach(() => {
  vi.spyOn(console, 'log').mockImplementation(() => undefined);
});
afterEach(() => {
  vi.restoreAllMocks();
});

describe('hosts that leave a group', () => {
  it("are given each other's names, and each gets a marker file before it is changed", async () => {
    const engine = engineWith();
    await leave(engine, GROUP, MEMBERS);
    const steps = engine.asked.filter(
      (line) => NOTE.test(line) || line.startsWith('exec app-1 env LEAVING=1 leave'),
    );
    expect(steps).toEqual([
      expect.stringMatching(/^exec app-4 sh/) as string,
      'exec app-1 env LEAVING=1 leave app-4 app-3',
      expect.stringMatching(/^exec app-3 sh/) as string,
      'exec app-1 env LEAVING=1 leave app-3 app-4',
    ]);
    expect(hostsIn(engine, TAKEN_BACK)).toEqual([]);
  });

  it('keep the marker file if they may be partly removed, but not if they are unchanged', async () => {
    for (const [code, takenBack] of [
      [1, []],
      [3, ['app-3']],
    ] as const) {
      const engine = engineWith('app-3', { code, stderr: 'it holds messages\n' });
      await expect(leave(engine, GROUP, MEMBERS)).rejects.toThrow(
        'app-3 cannot leave app: it holds messages',
      );
      expect(hostsIn(engine, NOTE)).toEqual(['app-4', 'app-3']);
      expect(hostsIn(engine, TAKEN_BACK)).toEqual(takenBack);
      expect(engine.with('rm')).toEqual([]);
    }
  });

  it('get no marker file if they are not running, since such a container is recreated', async () => {
    const engine = engineWith('', {}, 'app-4');
    await leave(engine, GROUP, MEMBERS);
    expect(hostsIn(engine, NOTE)).toEqual(['app-3']);
  });
});

describe('services that are removed from a host', () => {
  const [one, two] = GROUP.hosts;
  const [service] = one?.services ?? [];
  if (one === undefined || two === undefined || service === undefined) throw new Error('no hosts');
  const several = { ...one, services: ['a', 'b'].map((name) => ({ ...service, name })) };
  const group = { ...GROUP, commandService: 'a', hosts: [several, two] };
  const found = ['app-1', 'app-1-a', 'app-1-b', 'app-1-c', 'app-1-d', 'app-2', 'app-3-c'];
  const listing = found.map((name) => `${name} ${name.slice(0, 5)} app\n`).join('');
  const engineAnswering = (answer: Partial<CommandResult>): FakeEngine =>
    new FakeEngine((line) => {
      if (line.startsWith('ps ')) return { stdout: listing };
      if (line.includes('.Labels')) return line.endsWith(' app-1') ? HOLDER_LABELS : SERVICE_LABELS;
      if (line.startsWith('inspect')) return { stdout: 'running 0 0 now\n' };
      return line.startsWith('exec') ? answer : undefined;
    });

  it("are removed once the group can do without them, while the host's other services stay", async () => {
    const engine = engineAnswering({});
    await leave(engine, group, ['app-1', 'app-2']);
    expect(listLeaves(engine)).toEqual(['exec app-1-a env LEAVING=1 leave app-1/c app-1/d']);
    expect(engine.with('rm')).toEqual(['rm --force --volumes app-1-c', 'rm --force --volumes app-1-d']);
  });

  it("are kept if the remaining service's data would move", async () => {
    const engine = engineAnswering({});
    await expect(leave(engine, GROUP, ['app-1', 'app-2'])).rejects.toThrow(
      'app-1: was deployed without a main service',
    );
    expect([engine.with('exec'), engine.with('rm')]).toEqual([[], []]);
  });

  it.each([
    ['b', 'app-1-b'],
    ['app', 'app-2'],
  ])('are checked in service %s, on the first host that has it', async (commandService, container) => {
    const engine = engineAnswering({});
    await leave(engine, { ...group, commandService }, ['app-1', 'app-2']);
    expect(listLeaves(engine)).toEqual([`exec ${container} env LEAVING=1 leave app-1/c app-1/d`]);
  });

  it('are only reported if the group has no leave command', async () => {
    const engine = engineAnswering({});
    await leave(engine, { ...AGENT_GROUP, hosts: [several, two] }, ['app-1', 'app-2', 'app-3']);
    expect(console.log).toHaveBeenCalledWith('app: removing app-1/c, app-1/d');
    expect(engine.with('exec')).toEqual([]);
    expect(engine.with('rm')).toContain('rm --force --volumes app-1-c');
  });

  it('are kept while the group needs them', async () => {
    const engine = engineAnswering({ code: 3, stderr: 'c holds messages\n' });
    await expect(leave(engine, group, ['app-1', 'app-2'])).rejects.toThrow(
      'app cannot remove app-1/c, app-1/d: c holds messages',
    );
    expect(engine.with('rm')).toEqual([]);
  });
});
