import { RollOutError } from '../../../lib/rollout/rules/control';
import { canWaitingHelp } from '../../../lib/rollout/rules/timeout-advice';
import { FakeGroup } from './fake-group';

const HOSTS = ['a', 'b', 'c'];
const RELOAD = { files: { '/x.json': '2' } };
const RESTART = { files: { '/x.conf': '2' } };
const REPLACE = { settings: { memoryMiB: '2' } };

function deploy(files: Readonly<Record<string, string>> = {}): Promise<FakeGroup> {
  return new FakeGroup(HOSTS, { declaresDegraded: true }).declare({ files }).deployed();
}

function listReloaded(group: FakeGroup): readonly string[] {
  return HOSTS.filter((host) => group.service(host).container?.read['/x.json'] === '2');
}

function drain(group: FakeGroup, host: string): FakeGroup {
  const { container } = group.service(host);
  assert(container);
  container.drained = true;
  return group;
}

it('inspects the hosts again after the leave of a killed deploy, which has stopped one', async () => {
  const group = await deploy();
  await group.service('c').beforeStop();
  group.runningLeave = () => group.service('c').stop();
  await group.run();
  expect(group.calls.filter((call) => call === 'a inspect')).toHaveLength(2);
  expect(group.printed).toContain('c: replaced (it was down)');
  expect(group.remains).toEqual([]);
});

describe('a roll-out under an alarm', () => {
  it.each([
    ['a reload', RELOAD, []],
    ['a restart', RESTART, HOSTS],
    ['new containers', REPLACE, HOSTS],
  ])('finishes %s', async (_, change, stopped) => {
    const group = await deploy({ '/y.conf': 'full' });
    await group.declare(change).run();
    expect([group.remains, group.violations, group.stopped]).toEqual([[], [], stopped]);
  });

  it('restarts all hosts by command, and then reports the alarm', async () => {
    const group = await deploy({ '/y.conf': 'full' });
    await expect(group.restart()).rejects.toThrow('the disk of a is full');
    expect(group.stopped).toEqual(HOSTS);
  });
});

describe('a change without a restart', () => {
  it('reaches the host that an unhealthy one depends on, without a timeout', async () => {
    const group = await deploy();
    group.service('b').instead['ready'] = () =>
      listReloaded(group).includes('c') ? undefined : 'it syncs again';
    const began = group.clock.now();
    await group.declare(RELOAD).run();
    expect(group.remains).toEqual([]);
    expect(group.clock.now() - began).toBeLessThan(10_000);
  });

  it.each(['hang', 'crash'])('reaches all hosts despite a %s, and the deploy then fails', async (word) => {
    const group = await deploy({ '/a/y.conf': word });
    expect(await group.declare(RELOAD).failure()).toContain('group is not healthy');
    expect(listReloaded(group)).toEqual(HOSTS);
  });

  it('reaches the others if an unhealthy host cannot reload, and is repeated there', async () => {
    const group = await deploy({ '/a/y.conf': 'hang' });
    group.service('a').instead['reload'] = () => Promise.reject(new RollOutError('no answer'));
    expect(await group.declare(RELOAD).failure()).toBe('a: no answer');
    expect(listReloaded(group)).toEqual(['b', 'c']);
    expect(group.actions).not.toContain('a settled');
  });

  it('stays on the one host that it has broken, however often the deploy is repeated', async () => {
    const group = (await deploy()).declare({ files: { '/x.json': 'hang' } });
    for (let attempt = 0; attempt < 3; attempt++) expect(await group.failure()).toContain('a: it is not up');
    expect(HOSTS.filter((host) => group.service(host).has('hang'))).toEqual(['a']);
  });

  it('lets no other host stop while the reloaded one stays unhealthy', async () => {
    const group = await deploy({ '/a/y.conf': 'hang' });
    expect(await group.declare({ files: { '/x.json': '2', '/b/x.conf': '2' } }).failure()).toContain(
      'a: it is not up',
    );
    expect(group.actions).toEqual(['a put', 'a reload', 'a settled']);
  });
});

describe('the declarations of a group', () => {
  it.each<[string, Record<string, string>, string[], string[]]>([
    ['all hosts are healthy', {}, [], []],
    ['a host hangs', { '/a/y.conf': 'hang' }, [], ['group: b declares without a']],
    ['a host crashes', { '/c/y.conf': 'crash' }, [], ['group: a declares without c']],
    ['a host is unreachable', {}, ['a'], ['group: b declares without a']],
    ['no host is healthy', { '/y.conf': 'hang' }, [], []],
  ])('are applied early only if that helps: %s', async (_, files, unreachable, lines) => {
    const group = await deploy(files);
    group.unreachable = unreachable;
    await group.failure();
    expect(group.printed.filter((line) => line.includes('declares'))).toEqual(lines);
  });

  it('are applied through an unhealthy host if all are, and its own service is healthy', async () => {
    const group = new FakeGroup(HOSTS, { declaresDegraded: true, exporters: true });
    await (await group.declare({ files: { '/exporter/x.conf': 'hang' } }).deployed()).failure();
    expect(group.printed).toContain('group: a declares without a b c');
  });

  it.each(['hang', 'crash'])(
    'are applied even if a %s prevents the restarts of the same deploy',
    async (word) => {
      const group = await deploy({ '/a/y.conf': word });
      expect(await group.declare(RESTART).failure()).toContain('is not healthy');
      expect(group.printed).toContain('group: b declares without a');
    },
  );
});

describe('a host that was drained by hand', () => {
  it.each([
    ['no change', {}, []],
    ['a reload', RELOAD, HOSTS],
    ['a restart', RESTART, []],
    ['new containers', REPLACE, []],
    ['a restart of another host', { files: { '/a/x.conf': '2' } }, []],
  ])('is named at once, and stays drained, for %s', async (_, change, reloaded) => {
    const group = drain(await deploy(), 'c');
    const began = group.clock.now();
    expect(await group.declare(change).failure()).toMatch(/^\D+it is drained\nend the maintenance of c$/);
    expect([group.clock.now() - began, group.stopped, listReloaded(group)]).toEqual([0, [], reloaded]);
  });

  it('can be restarted by command', async () => {
    const group = drain(await deploy(), 'c');
    await group.restart('c');
    expect(group.remains).toEqual([]);
  });
});

describe('a container that runs when it is inspected', () => {
  it.each(['check', 'put'])('is replaced if it has ended before its %s', async (call) => {
    const group = await deploy();
    const service = group.service('c');
    service.instead[call] = () => {
      service.instead[call] = undefined;
      assert(service.container);
      service.container.running = false;
      throw new RollOutError('container c is restarting');
    };
    await group.declare(RESTART).run();
    expect([group.calls.filter((each) => each.endsWith(' replace')), group.remains]).toEqual([
      ['c replace'],
      [],
    ]);
  });

  it('is not replaced for a failure while it still runs', async () => {
    const group = await deploy();
    group.service('a').instead['put'] = () => Promise.reject(new RollOutError('no space left'));
    expect([await group.declare(RESTART).failure(), group.actions]).toEqual(['a: no space left', ['a put']]);
  });
});

describe('a kept value that a restart would lose', () => {
  const LOST = 'c: not stopped, because it would lose a value that was changed by hand:\n  the limit is 9';

  it.each([
    ['a restart', RESTART],
    ['new containers', REPLACE],
    ['a full stop', { cookie: '2' }],
  ])('prevents %s before any host changes', async (_, change) => {
    const group = await deploy();
    group.service('c').keptValues = ['the limit is 9'];
    expect([await group.declare(change).failure(), group.actions]).toEqual([LOST, []]);
  });

  it('prevents a restart by command, but neither that of another host nor a reload', async () => {
    const group = await deploy();
    group.service('c').keptValues = ['the limit is 9'];
    await expect(group.restart()).rejects.toThrow(LOST);
    await group.restart('a');
    await group.declare(RELOAD).run();
    expect([group.stopped, group.remains]).toEqual([['a'], []]);
  });

  it.each([
    ['keeps a healthy host running', '1', []],
    ['lets a broken host be fixed', 'hang', ['a']],
  ])('%s if it is unknown', async (_, text, stopped) => {
    const group = await deploy({ '/a/x.conf': text });
    group.service('a').keptValues = new RollOutError('no answer');
    await group.declare({ files: { '/a/x.conf': '2' } }).failure();
    expect(group.stopped).toEqual(stopped);
  });
});

describe('an expired certificate between the hosts', () => {
  const FULL_STOP = ['a stop', 'b stop', 'c stop'];

  it.each<[string, string, Record<string, string>, string[], string[]]>([
    ['reloads, where the servers can', '/tls.json', {}, [], []],
    ['a full stop, where they load it only at a start', '/tls.conf', {}, [], FULL_STOP],
    ['a full stop, if one host restarts anyway', '/tls.json', { '/b/x.conf': '2' }, [], FULL_STOP],
    ['a stop of the hosts that can be reached', '/tls.conf', {}, ['c'], ['a stop', 'b stop']],
  ])('is renewed with %s', async (_, path, files, unreachable, stops) => {
    const group = await deploy({ [path]: 'expired' });
    group.unreachable = unreachable;
    await group.declare({ files: { ...files, [path]: 'renewed' } }).failure();
    expect(group.actions.filter((action) => /stop|restart/.test(action))).toEqual(stops);
    expect(HOSTS.filter((host) => group.service(host).has('expired'))).toEqual(unreachable);
  });

  it('is renewed in the same full stop on a host that exits before it answers', async () => {
    const group = await deploy({ '/tls.conf': 'expired' });
    const { instead } = group.service('c');
    instead['inspect'] = () => ({ presence: 'running', settings: [], current: false, fullStop: [] });
    instead['check'] = () => Promise.reject(new RollOutError('it was killed'));
    await group.declare({ files: { '/tls.conf': 'renewed' } }).run();
    expect([group.actions.slice(0, 3), group.remains]).toEqual([FULL_STOP, []]);
  });

  it('prevents restarts until it is renewed, but no reload', async () => {
    const group = await deploy({ '/tls.conf': 'expired' });
    await group.declare(RELOAD).run();
    await expect(group.restart()).rejects.toThrow('a: not stopped, because the certificate has expired');
    expect(await group.declare(RESTART).failure()).toContain('could not rejoin');
    expect([group.stopped, listReloaded(group)]).toEqual([[], HOSTS]);
  });
});

it.each<[readonly (readonly string[])[], boolean]>([
  [[[]], true],
  [[['starting'], ['waiting']], true],
  [[['starting'], ['network']], true],
  [[['network'], ['network']], false],
  [[['crashing'], ['waiting']], false],
  [[['disk-full'], []], false],
])('for hosts with the causes %j, a longer timeout can help: %s', (hosts, helps) => {
  const faults = hosts.map((names) => ({ causes: names.map((name) => ({ name })), isOutOfService: false }));
  expect(canWaitingHelp(faults)).toBe(helps);
});
