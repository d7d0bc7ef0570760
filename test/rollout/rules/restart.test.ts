import { FakeGroup } from './fake-group';

const HOSTS = ['a', 'b', 'c'];

describe('a restart by command', () => {
  it('takes the hosts in turn with the leader last, and delivers nothing', async () => {
    const group = await new FakeGroup(HOSTS).declare({ files: { '/x.conf': '1' } }).deployed();
    group.declare({ files: { '/x.conf': '2' } }).leader = 'a';
    await group.restart(...HOSTS);
    expect(group.stopped).toEqual(['b', 'c', 'a']);
    expect(group.violations).toEqual([]);
    expect(group.calls.filter((call) => call.endsWith(' put'))).toEqual([]);
  });

  it('refuses a host that serves while another is down, and restarts the one that is down', async () => {
    const group = await new FakeGroup(HOSTS).deployed();
    await group.service('c').stop();
    await expect(group.forget().restart('a')).rejects.toThrow('a: not stopped, since others do not serve');
    expect(group.stopped).toEqual([]);
    await group.restart('c');
    expect(group.stopped).toEqual(['c']);
  });
});
