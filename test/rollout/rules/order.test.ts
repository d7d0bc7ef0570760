import { RollOutError } from '../../../lib/rollout/rules/control';
import { FakeGroup, FakeOptions } from './fake-group';

const HOSTS = ['a', 'b', 'c', 'd', 'e'];

/** A healthy group, and a change that restarts all of it. */
async function changed(options: FakeOptions = {}): Promise<FakeGroup> {
  const group = await new FakeGroup(HOSTS, options).declare({ files: { '/x.conf': '1' } }).deployed();
  return group.declare({ files: { '/x.conf': '2' } });
}

describe('order of a roll-out', () => {
  it('is the declared one, one host after the other', async () => {
    const group = await changed();
    await group.run();
    expect(group.stopped).toEqual(HOSTS);
    expect(group.violations).toEqual([]);
    expect(group.remains).toEqual([]);
  });

  it('leaves out hosts that have nothing to do', async () => {
    const group = await new FakeGroup(HOSTS).deployed();
    group.declare({ files: { '/b/x.conf': '2', '/d/x.conf': '2' } });
    await group.run();
    expect(group.stopped).toEqual(['b', 'd']);
    expect(group.calls.filter((call) => /^[ace] (?!inspect|ready)/.test(call))).toEqual([]);
  });

  it('has the leader last', async () => {
    const group = await changed();
    group.leader = 'b';
    await group.run();
    expect(group.stopped).toEqual(['a', 'c', 'd', 'e', 'b']);
  });

  it('asks for the leader again, since leadership moves', async () => {
    const group = await changed();
    group.leader = 'b';
    group.service('c').instead['settled'] = () => {
      group.leader = 'd';
      group.service('c').container?.due.clear();
    };
    await group.run();
    expect(group.stopped).toEqual(['a', 'c', 'b', 'e', 'd']);
  });

  it('continues when all hosts claim to be the leader', async () => {
    const group = await changed();
    for (const host of HOSTS) group.service(host).instead['leads'] = () => true;
    await group.run();
    expect(group.stopped).toEqual(HOSTS);
  });

  it('continues when a host cannot say whether it is the leader', async () => {
    const group = await changed();
    group.leader = 'a';
    group.service('b').instead['leads'] = () => {
      throw new RollOutError('no answer');
    };
    await group.run();
    expect(group.stopped).toEqual(['b', 'c', 'd', 'e', 'a']);
    expect(group.printed).toContain('b: cannot determine whether it is the leader: no answer');
  });

  it('follows the waves, then the unlisted hosts, with a leader last in its wave', async () => {
    const group = await changed({ waves: [['d', 'b'], ['e']] });
    group.leader = 'b';
    await group.run();
    // The leadership moves from `b` to `a`.
    expect(group.stopped).toEqual(['d', 'b', 'e', 'c', 'a']);
  });

  it('begins with the unhealthy hosts, whatever their wave', async () => {
    const group = await new FakeGroup(HOSTS, { waves: [['b']] })
      .declare({ files: { '/c/x.conf': 'hang', '/e/x.conf': 'alarm' } })
      .deployed();
    group.declare({ files: { '/c/x.conf': '', '/e/x.conf': '', '/x.conf': '2' } });
    await group.run();
    expect(group.stopped).toEqual(['c', 'e', 'b', 'a', 'd']);
    expect(group.printed.slice(0, 2)).toEqual(['c: unhealthy: it is not up', 'e: unhealthy: e has an alarm']);
    expect(group.violations).toEqual([]);
    expect(group.remains).toEqual([]);
  });

  it('has the last working member after those that hang, although it is unhealthy too', async () => {
    const group = await new FakeGroup(['a', 'b', 'c'])
      .declare({ files: { '/b/x.conf': 'hang', '/c/x.conf': 'hang' } })
      .deployed();
    group.service('a').instead['mayStop'] = () =>
      group.service('b').isUp() ? { answer: 'yes' } : { answer: 'not-yet', reason: 'it has the only copy' };
    await group.declare({ files: { '/b/x.conf': '', '/c/x.conf': '', '/x.conf': '2' } }).run();
    expect([group.stopped[0], group.remains]).toEqual(['b', []]);
  });

  it('does not ask for the leader when only one host changes', async () => {
    const group = await new FakeGroup(HOSTS).deployed();
    await group.declare({ files: { '/b/x.conf': '2' } }).run();
    expect(group.calls.filter((call) => call.endsWith('leads'))).toEqual([]);
    expect(group.stopped).toEqual(['b']);
  });
});
