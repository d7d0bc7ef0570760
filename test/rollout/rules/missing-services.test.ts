import { RollOutError } from '../../../lib/rollout/rules/control';
import { FakeGroup } from './fake-group';

const three = (): FakeGroup =>
  new FakeGroup(['a', 'b', 'c']).declare({ cookie: 'old', files: { '/x.conf': '1' } });

describe('containers that are missing', () => {
  it('are all created at once in a first deploy', async () => {
    const group = three();
    await group.run();
    expect(group.actions).toEqual(['a replace', 'b replace', 'c replace', 'group joined']);
    expect(group.calls.filter((call) => /check|mayStop|leads/.test(call))).toEqual([]);
    expect(group.printed).toEqual([
      'a: created',
      'b: created',
      'c: created',
      expect.stringMatching(/^3\.0 s a: it is not up$/),
      ...['a', 'b', 'c'].map(
        (host) => expect.stringMatching(`^${host}: healthy after \\d\\.\\d s$`) as string,
      ),
    ]);
    expect(group.remains).toEqual([]);
  });

  it('are created before the others change, when a group grows', async () => {
    const group = await three().deployed();
    await group
      .grow(['d', 'e'])
      .declare({ files: { '/x.conf': '2' } })
      .run();
    expect(group.stopped).toEqual(['d', 'e', 'a', 'b', 'c']);
    expect(group.violations).toEqual([]);
    expect(group.remains).toEqual([]);
    expect(group.calls.at(-1)).toBe('group settle');
  });

  it('end the roll-out when they are unhealthy, before the others change', async () => {
    const group = await three().deployed();
    group.grow(['d']).declare({ files: { '/x.conf': '2', '/d/y.conf': 'hang' } });
    expect(await group.failure()).toBe('group is not healthy after 60 s:\n  d: it is not up, explained');
    expect(group.stopped).toEqual(['d']);
  });

  it('do not block changes to running ones when one cannot be created', async () => {
    const hosts = ['a', 'b', 'c', 'd', 'e'];
    const group = await new FakeGroup(hosts).declare({ files: { '/x.conf': '1' } }).deployed();
    group.grow(['f']).declare({ files: { '/x.conf': '2' } });
    group.service('f').instead['replace'] = () => {
      throw new RollOutError('an image cannot be had');
    };
    expect(await group.failure()).toBe('f: an image cannot be had');
    expect(group.stopped.filter((host) => host !== 'f').sort()).toEqual(hosts);
    group.service('f').instead['replace'] = undefined;
    await group.forget().run();
    expect(group.stopped).toEqual(['f']);
    expect(group.remains).toEqual([]);
  });

  it('are replaced together when they are down, without a safety check', async () => {
    const group = await three().deployed();
    for (const host of ['b', 'c']) await group.service(host).stop();
    await group.forget().run();
    expect(group.actions).toEqual(['b replace', 'c replace', 'group joined', 'group settle']);
    expect(group.printed).toContain('b: replaced (it was down)');
    expect(group.remains).toEqual([]);
  });

  it('are created while another service of their host keeps running', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'], { exporters: true }).deployed();
    await group.service('b', 'exporter').stop();
    await group
      .forget()
      .declare({ files: { '/member/x.conf': '2' } })
      .run();
    expect(group.actions[0]).toBe('b/exporter replace');
    expect(group.stopped).toEqual(['a', 'b', 'c']);
    expect(group.remains).toEqual([]);
  });

  it('are created on a host whose other service is broken', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'], { exporters: true })
      .declare({ files: { '/member/x.conf': 'hang' } })
      .deployed();
    await group.service('b', 'exporter').stop();
    await group
      .forget()
      .declare({ files: { '/member/x.conf': '' } })
      .run();
    expect(group.actions.slice(0, 2)).toEqual(['b/exporter replace', 'a put']);
    expect(group.stopped).toEqual(['a', 'b', 'c']);
    expect(group.remains).toEqual([]);
  });
});

describe('an unreachable host', () => {
  it('does not block changes to the others, and gets them in the next run', async () => {
    const group = await three().deployed();
    group.declare({ files: { '/x.conf': '2' } }).unreachable = ['a'];
    expect(await group.failure()).toBe('a does not boot');
    expect(group.stopped).toEqual(['b', 'c']);
    expect(group.calls.filter((call) => call.startsWith('a '))).toEqual([]);
    group.unreachable = [];
    await group.forget().run();
    expect(group.stopped).toEqual(['a']);
    expect(group.remains).toEqual([]);
  });

  it('costs the others no majority', async () => {
    const group = await three().deployed();
    await group.service('a').stop();
    group.forget().declare({ files: { '/x.conf': '2' } }).unreachable = ['a'];
    expect(await group.failure()).toMatch(/^a does not boot\nb: must not stop/);
    expect(group.stopped).toEqual([]);
  });

  it('leaves the other host of a pair running', async () => {
    const group = await new FakeGroup(['a', 'b']).deployed();
    group.declare({ files: { '/x.conf': '2' } }).unreachable = ['a'];
    expect(await group.failure()).toBe(
      'a does not boot\nb: not stopped, because it is the only healthy host without a',
    );
    expect(group.stopped).toEqual([]);
  });

  it('prevents a full stop', async () => {
    const group = await three().deployed();
    group.declare({ cookie: 'new' }).unreachable = ['a'];
    expect(await group.failure()).toBe('a does not boot');
    expect(group.actions).toEqual([]);
  });
});

describe('full stop', () => {
  it('is announced first, and stops all hosts together', async () => {
    const group = await three().deployed();
    let told: readonly string[] = [];
    group.service('a').instead['stop'] = () => {
      told = [...group.printed];
      (group.service('a').container ?? { running: true }).running = false;
    };
    await group.declare({ cookie: 'new' }).run();
    expect(told).toEqual([
      'group: cookie changes, and hosts with the old and the new value cannot work together: a, b, c stop now, all at the same time',
    ]);
    expect(group.actions).toEqual([
      ...['a', 'b', 'c'].map((host) => `${host} stop`),
      ...['a', 'b', 'c'].map((host) => `${host} replace`),
      'group joined',
      'group settle',
    ]);
    expect(group.printed).toContain('b: replaced (cookie)');
    expect(group.remains).toEqual([]);
  });

  it('brings all other changes of the same services as well', async () => {
    const group = await three().deployed();
    await group.declare({ cookie: 'new', settings: { image: '2' }, files: { '/x.conf': '2' } }).run();
    expect(group.stopped).toEqual(['a', 'b', 'c']);
    expect(group.remains).toEqual([]);
  });

  it('does not happen when a file is bad', async () => {
    const group = await three().deployed();
    expect(await group.declare({ cookie: 'new', files: { '/x.conf': 'refused' } }).failure()).toContain(
      'a: /x.conf',
    );
    expect(group.actions).toEqual([]);
  });

  it('skips what a killed run already created with the new secret', async () => {
    const group = await three().deployed();
    group.declare({ cookie: 'new' });
    for (const host of ['a', 'b', 'c']) await group.service(host).stop();
    await group.service('a').replace();
    await group.forget().run();
    expect(group.actions).toEqual(['b replace', 'c replace', 'group joined', 'group settle']);
    expect(group.remains).toEqual([]);
  });

  it('leaves services that do not share the secret to the roll-out', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'], { exporters: true }).deployed();
    await group.declare({ cookie: 'new', files: { '/exporter/x.conf': '2' } }).run();
    expect(group.actions.filter((call) => /exporter (stop|replace)/.test(call))).toEqual([]);
    expect(group.actions.filter((call) => call.endsWith('exporter restart'))).toHaveLength(3);
    expect(group.violations).toEqual([]);
    expect(group.remains).toEqual([]);
  });
});
