import { FakeGroup } from './fake-group';

const START = { settings: { image: '1' }, files: { '/x.conf': '1', '/x.json': '1', '/x.txt': '1' } };

/** A healthy group with `START`. */
const serving = (hosts = ['a', 'b', 'c'], exporters = false): Promise<FakeGroup> =>
  new FakeGroup(hosts, { exporters }).declare(START).deployed();

describe('effect of a change', () => {
  it('is nothing at all when nothing changed', async () => {
    const group = await serving();
    await group.run();
    expect(group.calls).toEqual([
      'a inspect',
      'b inspect',
      'c inspect',
      'a ready',
      'b ready',
      'c ready',
      'group joined',
    ]);
    expect(group.printed).toEqual([
      'a: healthy after 0.0 s',
      'b: healthy after 0.0 s',
      'c: healthy after 0.0 s',
    ]);
  });

  it.each([
    ['none', { files: { '/x.txt': '2' } }, [], ['a: changed /x.txt']],
    ['a reload', { files: { '/x.json': '2' } }, ['a reload'], ['a: reloaded (/x.json)']],
    ['a restart', { files: { '/x.conf': '2' } }, ['a beforeStop', 'a restart'], ['a: restarting (/x.conf)']],
    [
      'the strongest of several',
      { files: { '/x.txt': '2', '/x.conf': '2', '/x.json': '2' } },
      ['a beforeStop', 'a restart'],
      ['a: changed /x.conf, /x.json, /x.txt', 'a: restarting (/x.conf)'],
    ],
  ])('is %s', async (_, change, actions, lines) => {
    const group = await serving(['a']);
    await group.declare(change).run();
    expect(group.actions.filter((call) => !call.startsWith('group'))).toEqual([
      'a put',
      ...actions,
      'a settled',
    ]);
    expect(group.printed).toEqual(expect.arrayContaining(lines));
    expect(group.remains).toEqual([]);
  });

  it.each([
    ['a setting', {}],
    ['a setting and a file', { '/x.conf': '2' }],
  ])('is a new container for %s, which includes the files', async (_, files) => {
    const group = await serving(['a']);
    await group.declare({ settings: { image: '2' }, files }).run();
    expect(group.actions).toEqual(['a beforeStop', 'a replace', 'group joined', 'group settle']);
    expect(group.printed).toContain('a: replaced (image)');
    expect(group.remains).toEqual([]);
  });

  it('asks all others before a stop, and nobody before a reload', async () => {
    const reloaded = await serving();
    await reloaded.declare({ files: { '/x.json': '2' } }).run();
    expect(reloaded.calls.filter((call) => /mayStop|ready without a$/.test(call))).toEqual([]);
    expect(reloaded.calls.filter((call) => call.endsWith('reload'))).toHaveLength(3);
    const restarted = await serving();
    await restarted.declare({ files: { '/a/x.conf': '2' } }).run();
    const { calls } = restarted;
    expect(calls.slice(calls.indexOf('a put'), calls.indexOf('a restart') + 1)).toEqual([
      'a put',
      'b ready without a',
      'c ready without a',
      'a mayStop',
      'a beforeStop',
      'a restart',
    ]);
  });

  it('rebalances the group after a stop or a new host, but not after a reload', async () => {
    const group = await serving();
    await group.declare({ files: { '/x.json': '2' } }).run();
    expect(group.calls).not.toContain('group settle');
    await group.declare({ files: { '/x.conf': '2' } }).run();
    expect(group.calls.at(-1)).toBe('group settle');
    expect(group.printed.at(-1)).toBe('group: leaders moved');
  });

  it('is one for each service of a host', async () => {
    const group = await serving(['a', 'b', 'c'], true);
    await group
      .declare({ files: { '/exporter/x.conf': '1', '/member/x.json': '1', '/member/x.txt': '1' } })
      .run();
    expect(group.actions.slice(0, 6)).toEqual([
      'a put',
      'a/exporter put',
      'a/exporter beforeStop',
      'a reload',
      'a/exporter restart',
      'a settled',
    ]);
    expect(group.calls.filter((call) => call.endsWith('mayStop'))).toEqual([
      'a/exporter mayStop',
      'b/exporter mayStop',
      'c/exporter mayStop',
    ]);
    expect(group.printed).toContain('a, exporter: restarting (/exporter/x.conf)');
    expect(group.remains).toEqual([]);
  });

  it('leaves a service alone that shares its host with one that changes', async () => {
    const group = await serving(['a', 'b', 'c'], true);
    await group.declare({ files: { '/exporter/x.conf': '1' } }).run();
    expect(group.stopped).toEqual([]);
    expect(group.actions.filter((call) => call.startsWith('b'))).toEqual([
      'b/exporter put',
      'b/exporter beforeStop',
      'b/exporter restart',
      'b/exporter settled',
    ]);
  });

  it('calls joined once, and waits again if that changed something', async () => {
    const group = await serving(['a']);
    group.news = 'flags enabled\n';
    await group.run();
    expect(group.calls).toEqual(['a inspect', 'a ready', 'group joined', 'a ready']);
    expect(group.printed).toEqual(['a: healthy after 0.0 s', 'group: flags enabled']);
  });

  it('reports each host as healthy once', async () => {
    const group = await serving(['a', 'b', 'c']);
    group.forget();
    await group.declare({ files: { '/x.conf': '2' } }).run();
    const told = group.printed.filter((line) => line.includes('healthy after'));
    expect(told.map((line) => line.split(':')[0])).toEqual(['a', 'b', 'c']);
  });
});

describe('new declarations', () => {
  const change = { files: { '/declared.json': '2' } };
  const onAll = (call: string): string[] => ['a', 'b', 'c'].map((host) => `${host} ${call}`);

  it('reach all hosts at once, and each reloads its own', async () => {
    const group = await serving();
    await group.declare(change).run();
    expect(group.actions).toEqual([...['put', 'reload', 'settled'].flatMap(onAll), 'group joined']);
  });

  it('are applied once if the hosts share them', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'], { sharesDeclarations: true })
      .declare(START)
      .deployed();
    await group.declare(change).run();
    expect(group.actions).toEqual([...['put', 'settled'].flatMap(onAll), 'group joined']);
  });

  it('go host by host if one turns out to need a restart', async () => {
    const group = await serving();
    group.service('b').instead['put'] = () => [{ path: '/removed.conf', effect: 'restart' }];
    await group.declare(change).run();
    expect([group.stopped, group.violations]).toEqual([['b'], []]);
  });
});
