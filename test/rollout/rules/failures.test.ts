import { RollOutError } from '../../../lib/rollout/rules/control';
import { FakeGroup } from './fake-group';

const GOOD = { files: { '/x.conf': 'good' } };
const HOSTS = [['a', 'b', 'c'], ['a']];

const serving = (hosts: readonly string[]): Promise<FakeGroup> =>
  new FakeGroup(hosts).declare(GOOD).deployed();

describe('failure of a roll-out', () => {
  it('finds bad files of all hosts before anything is touched', async () => {
    const group = await serving(['a', 'b', 'c']);
    group.declare({ files: { '/a/y.json': 'fine', '/b/y.txt': 'refused', '/c/y.conf': 'refused' } });
    expect(await group.failure()).toBe('b: /b/y.txt has a bad line\nc: /c/y.conf has a bad line');
    expect(group.actions).toEqual([]);
  });

  it('is preceded by one warning about how another image behaves differently', async () => {
    const group = await serving(['a', 'b', 'c']);
    group.forget();
    await group.declare({ settings: { image: 'other' } }).run();
    expect(group.printed.filter((line) => line.includes('another way'))).toEqual([
      'group: does it in another way',
    ]);
  });

  it('finds a bad file before hosts are created or containers replaced', async () => {
    const group = await serving(['a', 'b', 'c']);
    group.grow(['d']).declare({ settings: { image: '2' }, files: { '/x.conf': 'refused' } });
    expect(await group.failure()).toContain('a: /x.conf has a bad line');
    expect(group.actions).toEqual([]);
  });

  it.each(HOSTS.flatMap((hosts) => ['alarm', 'hang', 'crash'].map((word) => [word, hosts] as const)))(
    'stops at the first unhealthy host (%s on %s), and reverting the setting fixes it',
    async (word, hosts) => {
      const group = await serving(hosts);
      const failure = await group.declare({ files: { '/x.conf': word } }).failure();
      expect(failure).toBe(
        {
          alarm: 'group is not healthy after 60 s:\n  a has an alarm, explained',
          hang: 'group is not healthy after 60 s:\n  a: it is not up, explained',
          crash: 'group is not healthy after 60 s:\n  container a has exited',
        }[word],
      );
      expect(group.stopped).toEqual(['a']);
      expect(group.actions.filter((call) => /^[bc]/.test(call))).toEqual([]);
      group.forget();
      await group.declare(GOOD).run();
      expect(group.stopped).toEqual(['a']);
      expect(group.violations).toEqual([]);
      expect(group.remains).toEqual([]);
    },
  );

  it('prints a reason once, even if a number in it changes during the wait', async () => {
    const group = new FakeGroup(['a']).declare(GOOD);
    let free = 100;
    group.service('a').instead['ready'] = () => {
      free -= 1;
      return free > 90 ? `has an alarm: ${free} MiB are free` : undefined;
    };
    await group.run();
    expect(group.printed.filter((line) => line.includes('MiB'))).toHaveLength(1);
  });

  it.each(['alarm', 'hang', 'crash'])(
    'fixes all hosts of a first deploy with a bad setting (%s)',
    async (word) => {
      const group = new FakeGroup(['a', 'b', 'c']).declare({ files: { '/x.conf': word } });
      const failure = await group.failure();
      expect(failure.split('\n')).toHaveLength(4);
      const started = group.clock.now();
      await group.forget().declare(GOOD).run();
      expect(group.stopped).toEqual(['a', 'b', 'c']);
      expect(group.remains).toEqual([]);
      expect(group.violations).toEqual([]);
      expect(group.clock.now() - started).toBeLessThan(30_000);
    },
  );

  it('stops when the change does not fix the broken hosts, before it reaches healthy ones', async () => {
    const group = await new FakeGroup(['a', 'b', 'c', 'd', 'e'])
      .declare({ files: { '/c/x.conf': 'hang', '/d/x.conf': 'alarm' } })
      .deployed();
    const failure = await group
      .declare({ files: { '/c/x.conf': '', '/d/x.conf': '', '/x.conf': 'hang' } })
      .failure();
    expect(failure.split('\n')).toEqual([
      'group is not healthy after 60 s:',
      '  c: it is not up, explained',
      '  d: it is not up, explained',
    ]);
    expect(group.stopped).toEqual(['c', 'd']);
  });

  it('does not rely on a broken host while the others are fixed', async () => {
    const group = await new FakeGroup(['a', 'b', 'c', 'd', 'e'])
      .declare({ files: { '/a/x.conf': 'hang', '/b/x.conf': 'alarm' } })
      .deployed();
    const failure = await group.declare({ files: { '/a/x.conf': 'hang on', '/b/x.conf': '' } }).failure();
    expect(failure).toBe('group is not healthy after 60 s:\n  a: it is not up, explained');
    expect(group.printed).toContainEqual(expect.stringMatching(/^b: healthy after [56]\.\d s$/));
    expect(group.stopped).toEqual(['a', 'b']);
  });

  it('reports a host that is still broken when the next one must not stop', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'])
      .declare({ files: { '/a/x.conf': 'hang', '/b/x.conf': 'alarm' } })
      .deployed();
    const failure = await group.declare({ files: { '/a/x.conf': 'hang on', '/b/x.conf': '' } }).failure();
    expect(failure.split('\n')).toEqual([
      'group is not healthy after 60 s:',
      '  a: it is not up, explained',
      'b: must not stop after 300 s: the majority needs it',
    ]);
    expect(group.stopped).toEqual(['a']);
  });

  it("gives each host the group's timeout, and no more", async () => {
    const group = await serving(['a', 'b', 'c']);
    const started = group.clock.now();
    await group.declare({ files: { '/x.conf': 'hang' } }).failure();
    const seconds = (group.clock.now() - started) / 1000;
    expect(seconds).toBeGreaterThanOrEqual(60);
    expect(seconds).toBeLessThan(65);
  });

  it('fixes two broken hosts, one after the other, and then changes the others', async () => {
    const group = await new FakeGroup(['a', 'b', 'c', 'd', 'e'])
      .declare({ files: { '/b/x.conf': 'alarm', '/d/x.conf': 'crash' } })
      .deployed();
    await group.declare({ files: { '/b/x.conf': '', '/d/x.conf': '', '/x.conf': '2' } }).run();
    expect(group.stopped).toEqual(['d', 'b', 'a', 'c', 'e']);
    const { calls } = group;
    expect(calls.slice(calls.indexOf('a restart')).find((call) => call.includes('ready'))).toBe('a ready');
    expect(group.violations).toEqual([]);
    expect(group.remains).toEqual([]);
  });

  it('fixes a hanging host that a stopped one needs for a majority', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'])
      .declare({ files: { '/a/x.conf': 'crash', '/b/x.conf': 'hang', '/c/x.conf': 'hang' } })
      .deployed();
    group.declare({ files: { '/a/x.conf': '', '/b/x.conf': '', '/c/x.conf': '' } });
    await group.run();
    expect(group.stopped).toEqual(['a', 'b', 'c']);
    expect(group.remains).toEqual([]);
  });

  it.each([
    ['hang', 'hang', false],
    ['crash', 'hang', false],
    ['hang', 'hang', true],
  ])(
    'fixes a group without a majority in one boot time (%s, %s, exporters: %s)',
    async (a, others, exporters) => {
      const files = { '/member/x.conf': others, '/a/y.conf': a };
      const group = await new FakeGroup(['a', 'b', 'c'], { exporters }).declare({ files }).deployed();
      const started = group.clock.now();
      await group.declare({ files: { '/member/x.conf': '', '/a/y.conf': '', '/x.conf': '2' } }).run();
      expect(group.remains).toEqual([]);
      // Finding the unhealthy hosts takes 5 s. On each host, the roll-out waits for an exporter that was
      // healthy.
      expect((group.clock.now() - started) / 1000).toBeLessThan(exporters ? 25 : 12);
      expect(group.printed.join('\n')).toContain('will be checked after the other unhealthy hosts');
    },
  );

  it('of the group check stops nothing, even for another image, and comes from a healthy host', async () => {
    const group = await new FakeGroup(['a', 'b', 'c']).declare({ files: { '/a/x.conf': 'hang' } }).deployed();
    group.instead['check'] = () => {
      throw new RollOutError('topic t would lose messages');
    };
    const failure = await group.declare({ settings: { image: '2' } }).failure();
    expect(failure).toBe('group: topic t would lose messages');
    expect(group.calls).toContain('group check b');
    expect(group.actions).toEqual([]);
  });

  it('names every host when a change does not fix a group without a majority', async () => {
    const group = await new FakeGroup(['a', 'b', 'c']).declare({ files: { '/x.conf': 'hang' } }).deployed();
    const started = group.clock.now();
    const failure = await group.declare({ files: { '/x.conf': 'hang on' } }).failure();
    expect(failure.split('\n').slice(1)).toEqual(
      ['a', 'b', 'c'].map((h) => `  ${h}: it is not up, explained`),
    );
    expect((group.clock.now() - started) / 1000).toBeLessThan(70);
  });

  it('names the host if containers have the same name on each', async () => {
    const group = await serving(['a', 'b', 'c']);
    group.service('a').instead['ready'] = () => 'is not up';
    group.service('a').instead['whyDown'] = () => 'app.service does not run';
    expect(await group.declare({ files: { '/x.conf': '2' } }).failure()).toBe(
      'group is not healthy after 60 s:\n  a: app.service does not run',
    );
  });

  it('names the host and service if a host has several', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'], { exporters: true }).deployed();
    group.declare({ files: { '/exporter/x.conf': 'hang' } });
    expect(await group.failure()).toBe(
      'group is not healthy after 60 s:\n  a, exporter: it is not up, explained',
    );
  });

  it.each(['inspect', 'put', 'reload', 'restart', 'replace', 'settled', 'ready', 'whyDown'])(
    'of %s names the host, and leaves later hosts untouched',
    async (call) => {
      const group = await serving(['a', 'b', 'c']);
      group.declare({
        files: { '/x.json': '2', ...(call === 'restart' || call === 'whyDown' ? { '/x.conf': '2' } : {}) },
        settings: call === 'replace' ? { image: '2' } : {},
      });
      if (call === 'whyDown') group.service('a').instead['ready'] = () => 'it is not up';
      group.service('a').instead[call] = () => {
        throw new RollOutError(`${call} failed`);
      };
      expect(await group.failure()).toBe(`a: ${call} failed`);
      expect(group.actions.filter((action) => /^[bc]/.test(action))).toEqual([]);
    },
  );

  it.each(['joined', 'settle'])('of %s names the group', async (call) => {
    const group = await serving(['a']);
    group.instead[call] = () => {
      throw new RollOutError('no answer');
    };
    expect(await group.declare({ files: { '/x.conf': '2' } }).failure()).toBe('group: no answer');
  });

  it('passes on an error of the program as it is', async () => {
    const group = await serving(['a', 'b', 'c']);
    group.service('b').instead['inspect'] = () => {
      throw new TypeError('a defect');
    };
    group.service('a').instead['inspect'] = () => {
      throw new RollOutError('no answer');
    };
    await expect(group.run()).rejects.toThrow(new TypeError('a defect'));
  });
});
