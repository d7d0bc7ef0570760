import { FakeGroup } from './fake-group';

const HOSTS = ['a', 'b', 'c'];

describe('a restart by command', () => {
  it('restarts one host at a time with the leader last, and delivers nothing', async () => {
    const group = await new FakeGroup(HOSTS).declare({ files: { '/x.conf': '1' } }).deployed();
    group.declare({ files: { '/x.conf': '2' } }).leader = 'a';
    await group.restart();
    expect(group.stopped).toEqual(['b', 'c', 'a']);
    expect(group.violations).toEqual([]);
    expect(group.calls.filter((call) => call.endsWith(' put'))).toEqual([]);
  });

  it('does not stop a healthy host while another is down, and restarts the one that is down', async () => {
    const group = await new FakeGroup(HOSTS).deployed();
    await group.service('c').stop();
    await expect(group.forget().restart('a')).rejects.toThrow(
      'a: not stopped, because other hosts are not healthy',
    );
    expect(group.stopped).toEqual([]);
    await group.restart('c');
    expect(group.stopped).toEqual(['c']);
  });
});

describe('a restart while several hosts are down and their other services run', () => {
  async function without(...dead: readonly string[]): Promise<FakeGroup> {
    const group = await new FakeGroup(HOSTS, { exporters: true, sidecars: true }).deployed();
    for (const host of dead) await group.service(host).stop();
    return group.forget();
  }

  it.each([['b', 'c'], HOSTS])('of the group first starts all that have exited: %s %s', async (...dead) => {
    const group = await without(...dead);
    await group.restart();
    expect(group.actions.slice(0, dead.length)).toEqual(dead.map((host) => `${host} restart`));
    expect([...group.stopped].sort()).toEqual(HOSTS);
    expect([group.violations, group.remains]).toEqual([[], []]);
  });

  it('of one host starts it at once, and fails with the command that starts the rest', async () => {
    const group = await without('b', 'c');
    const began = group.clock.now();
    await expect(group.restart('c')).rejects.toThrow(
      'group is not healthy:\n  b, member: container b has exited\n' +
        'To start all stopped services: npx cdktf-brokers repair prod',
    );
    expect(group.actions).toEqual(['c restart']);
    expect(group.clock.now() - began).toBeLessThan(60_000);
    await group.restart('b');
    expect(group.remains).toEqual([]);
  });

  it('starts a service although the machine of another host is unreachable', async () => {
    const group = await without('b');
    group.unreachable = ['c'];
    await expect(group.restart()).rejects.toThrow('c does not boot\nBring the missing machines back');
    expect(group.actions).toEqual(['b restart']);
  });

  it('is not held up by a dead sidecar elsewhere, but does not call the group healthy', async () => {
    const group = await without();
    await group.service('c', 'node-exporter').stop();
    await expect(group.restart('a')).rejects.toThrow('group is not healthy:\n  c, node-exporter: ');
    expect(group.stopped).toEqual(['a']);
  });
});
