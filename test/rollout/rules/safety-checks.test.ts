import { RollOutError } from '../../../lib/rollout/rules/control';
import { FakeGroup } from './fake-group';

/** Three healthy hosts, and a change that restarts the first. */
async function changed(): Promise<FakeGroup> {
  const group = await new FakeGroup(['a', 'b', 'c']).deployed();
  return group.declare({ files: { '/a/x.conf': '2' } });
}

describe('the safety check before a stop', () => {
  it('warns of what only the stopping host has, and lets it stop', async () => {
    const group = await changed();
    Object.assign(group.unreplicated, { a: ['jobs'], b: ['mails'] });
    await group.run();
    expect(group.printed.filter((line) => /Warning|restarting/.test(line))).toEqual([
      'group: Warning: jobs',
      'a: restarting (/a/x.conf)',
    ]);
  });

  it('does not pass because of one late answer', async () => {
    const group = await changed();
    const answers = ['the engine does not answer', 'the engine does not answer'];
    group.service('a').instead['ready'] = () => answers.pop();
    group.service('b').instead['ready'] = () => (group.calls.includes('a put') ? 'b hangs' : undefined);
    expect(await group.failure()).toContain(
      'a: not stopped, because other hosts are not healthy after 60 s:',
    );
    expect(group.stopped).toEqual([]);
  });

  it('does not pass because an error took long to arrive', async () => {
    const group = await changed();
    const answers = ['it has waited for another host'];
    group.service('a').instead['ready'] = async () => {
      if (answers.length > 0) await group.clock.pause(10_000);
      return answers.pop();
    };
    group.service('b').instead['ready'] = () => (group.calls.includes('a put') ? 'b hangs' : undefined);
    expect(await group.failure()).toContain(
      'a: not stopped, because other hosts are not healthy after 60 s:',
    );
    expect(group.stopped).toEqual([]);
  });

  it('applies to a healthy service, whatever another service on its host does', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'], { exporters: true })
      .declare({ files: { '/exporter/x.conf': 'hang' } })
      .deployed();
    group.declare({ files: { '/exporter/x.conf': '', '/member/x.conf': '2' } });
    group.service('b').instead['ready'] = () => (group.calls.includes('a put') ? 'b hangs' : undefined);
    expect(await group.failure()).toContain('  b, member: b hangs');
    expect(group.stopped).toEqual([]);
  });

  it('waits until the others are healthy', async () => {
    const group = await changed();
    const late = group.service('c');
    await late.restart();
    if (late.container !== undefined) late.container.startedAt += 10_000;
    group.forget();
    await group.run();
    expect(group.printed.filter((line) => line.startsWith('a: waiting'))).toEqual([
      'a: waiting: b: it does not see c',
      'a: waiting: c: it is not up',
    ]);
    expect(group.violations).toEqual([]);
    expect(group.remains).toEqual([]);
  });

  it('fails when another host has an error that this roll-out cannot fix', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'])
      .declare({ files: { '/c/x.conf': 'alarm' } })
      .deployed();
    group.declare({ files: { '/a/x.conf': '2' } });
    expect(await group.failure()).toBe(
      [
        'a: not stopped, because other hosts are not healthy after 60 s:',
        '  b: c has an alarm, explained',
        '  c has an alarm, explained',
      ].join('\n'),
    );
    expect(group.actions).toEqual(['a put']);
  });

  it('asks the others only about their own errors', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'])
      .declare({ files: { '/a/x.conf': 'alarm' } })
      .deployed();
    const other = group.service('b');
    expect(await other.ready({ without: [] })).toBe('a has an alarm');
    expect(await other.ready({ without: ['a'] })).toBeUndefined();
    await group.declare({ files: { '/a/x.conf': '' } }).run();
    expect(group.stopped).toEqual(['a']);
    expect(group.remains).toEqual([]);
  });

  it('asks a service again while it must not stop yet', async () => {
    const group = await changed();
    let asked = 0;
    group.service('a').instead['mayStop'] = () => {
      asked += 1;
      if (asked > 3) return { answer: 'yes' };
      return { answer: 'not-yet', reason: asked === 1 ? 'q1 catches up' : 'q2 catches up' };
    };
    await group.run();
    expect(asked).toBe(4);
    expect(group.printed.filter((line) => line.includes('catches up'))).toEqual([
      'a: waiting: q1 catches up',
      'a: waiting: q2 catches up',
    ]);
    expect(group.stopped).toEqual(['a']);
  });

  it.each([
    ['at once when it says no', 'no', 'a: must not stop: q1 has one replica', 0],
    ['after a time when it says not yet', 'not-yet', 'a: must not stop after 300 s: q1 has one replica', 300],
  ])('fails %s, before anything is handed over', async (_, answer, message, seconds) => {
    const group = await changed();
    group.service('a').instead['mayStop'] = () => ({ answer, reason: 'q1 has one replica' });
    const started = group.clock.now();
    expect(await group.failure()).toBe(message);
    expect(Math.round((group.clock.now() - started) / 1000)).toBe(seconds);
    expect(group.actions).toEqual(['a put']);
  });

  it.each(['mayStop', 'beforeStop'])('fails when %s fails on a healthy host', async (call) => {
    const group = await changed();
    group.service('a').instead[call] = () => {
      throw new RollOutError('no answer');
    };
    expect(await group.failure()).toBe('a: no answer');
    expect(group.stopped).toEqual([]);
  });

  it('times out when a healthy host cannot answer', async () => {
    const group = await changed();
    group.service('a').instead['mayStop'] = () => ({ answer: 'unknown', reason: 'the broker hangs' });
    expect(await group.failure()).toBe('a: must not stop after 300 s: the broker hangs');
    expect(group.stopped).toEqual([]);
  });

  it('lets a later run continue with the installed files', async () => {
    const group = await changed();
    group.service('a').instead['mayStop'] = () => ({ answer: 'no', reason: 'for now' });
    await group.failure();
    group.service('a').instead['mayStop'] = undefined;
    await group.run();
    expect(group.stopped).toEqual(['a']);
    expect(group.remains).toEqual([]);
  });

  it('asks all services of a host that stop, until all say yes at the same time', async () => {
    const group = await new FakeGroup(['a'], { exporters: true }).deployed();
    group.declare({ settings: { image: '2' } });
    const answers: string[] = [];
    group.service('a', 'exporter').instead['mayStop'] = () => {
      answers.push('asked');
      return answers.length < 3 ? { answer: 'not-yet', reason: 'a scrape runs' } : { answer: 'yes' };
    };
    await group.run();
    expect(group.printed).toContain('a, exporter: waiting: a scrape runs');
    expect(group.calls.filter((call) => call === 'a mayStop')).toHaveLength(3);
    const { actions } = group;
    expect(actions).toEqual([
      'a beforeStop',
      'a/exporter beforeStop',
      'a replace',
      'a/exporter replace',
      'group joined',
      'group settle',
    ]);
  });

  describe('and sidecars', () => {
    const withSidecars = (files: Record<string, string>): Promise<FakeGroup> =>
      new FakeGroup(['a', 'b', 'c'], { exporters: true, sidecars: true }).declare({ files }).deployed();

    it('lets all exporters change while no majority is healthy, and the deploy still fails', async () => {
      const group = await withSidecars({ '/b/x.conf': 'hang', '/c/x.conf': 'hang' });
      for (const host of ['b', 'c'])
        for (const name of ['exporter', 'node-exporter'])
          group.service(host, name).instead['ready'] = () => undefined;
      expect(await group.declare({ files: { '/node-exporter/x.conf': '2' } }).failure()).toContain(
        'group is not healthy',
      );
      expect(group.actions.filter((call) => call.endsWith(' restart'))).toEqual(
        ['a', 'b', 'c'].map((host) => `${host}/node-exporter restart`),
      );
    });

    it('waits for no sidecar of another host', async () => {
      const group = await withSidecars({ '/node-exporter/x.conf': 'hang' });
      expect(await group.declare({ files: { '/member/x.conf': '2' } }).failure()).toContain(
        'node-exporter: it is not up',
      );
      expect([group.stopped, group.violations]).toEqual([['a', 'b', 'c'], []]);
    });

    it('lets broken members change together with healthy services of their hosts', async () => {
      const group = await withSidecars({ '/member/x.conf': 'hang' });
      await group
        .declare({ files: { '/member/x.conf': '', '/exporter/x.conf': '2', '/node-exporter/x.conf': '2' } })
        .run();
      expect(group.remains).toEqual([]);
    });

    it('asks the member before a sidecar takes a setting of their whole machine', async () => {
      const group = await new FakeGroup(['a'], { sidecars: true }).deployed();
      await group.service('a').stop();
      group.service('a').instead['mayStop'] = () => ({ answer: 'no', reason: 'q1 has one replica' });
      group.declare({ settings: { 'instance type': 'larger' } });
      expect(await group.failure()).toBe('a, member: must not stop: q1 has one replica');
    });
  });

  describe('of an unhealthy host', () => {
    /** The first of three hosts hangs, and the cause is reverted. */
    async function hanging(): Promise<FakeGroup> {
      const group = await new FakeGroup(['a', 'b', 'c'])
        .declare({ files: { '/a/x.conf': 'hang' } })
        .deployed();
      return group.declare({ files: { '/a/x.conf': '' } });
    }

    it('is not blocked by the others', async () => {
      const group = await new FakeGroup(['a', 'b', 'c'])
        .declare({ files: { '/a/x.conf': 'hang', '/c/x.conf': 'hang' } })
        .deployed();
      expect(await group.declare({ files: { '/a/x.conf': '' } }).failure()).toContain(
        'c: it is not up, explained',
      );
      expect(group.stopped).toEqual(['a']);
    });

    it('asks whether it may stop', async () => {
      const group = await hanging();
      group.service('a').instead['mayStop'] = () => ({ answer: 'no', reason: 'q1 has one replica' });
      expect(await group.failure()).toBe('a: must not stop: q1 has one replica');
      expect(group.stopped).toEqual([]);
    });

    it('passes after the timeout when the software does not answer', async () => {
      const group = await hanging();
      group.service('a').instead['mayStop'] = () => ({ answer: 'unknown', reason: 'the broker hangs' });
      await group.run();
      expect(group.printed).toContain('a: the broker hangs (it is unhealthy, so it is stopped anyway)');
      expect(group.remains).toEqual([]);
    });

    it('waits when it cannot answer, and does not require a hand-over', async () => {
      const group = await hanging();
      for (const call of ['mayStop', 'beforeStop'])
        group.service('a').instead[call] = () => {
          throw new RollOutError(`${call} has no answer`);
        };
      const started = group.clock.now();
      await group.run();
      expect((group.clock.now() - started) / 1000).toBeGreaterThanOrEqual(300);
      expect(group.printed).toEqual(
        expect.arrayContaining([
          'a: waiting: mayStop has no answer',
          'a: mayStop has no answer (it is unhealthy, so it is stopped anyway)',
          'a: beforeStop has no answer (it is unhealthy, so it is stopped anyway)',
        ]),
      );
      expect(group.remains).toEqual([]);
    });
  });
});
