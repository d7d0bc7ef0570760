import { groupControl } from '../../../lib/docker/agent/docker-hosts';
import { whileAtWork } from '../../../lib/rollout/agent/at-work';
import { AGENT_GROUP, FakeEngine } from '../../docker/fake-engine';

const WATCHED = {
  ...AGENT_GROUP,
  hosts: AGENT_GROUP.hosts.slice(0, 1).map((host) => ({
    ...host,
    services: host.services.map((each) => ({
      ...each,
      operations: { ...each.operations, atWork: ['note'] },
    })),
  })),
};

describe('work on a group', () => {
  it('is noted before, every 20 s and after, also when it fails, and then no more', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const engine = new FakeEngine(() => undefined);
    const work = whileAtWork(groupControl(engine, WATCHED).hosts, async () => {
      expect(engine.asked).toEqual(['exec app-1 note']);
      await vi.advanceTimersByTimeAsync(45_000);
      throw new Error('the work fails');
    });
    await expect(work).rejects.toThrow('the work fails');
    await vi.advanceTimersByTimeAsync(60_000);
    expect(engine.asked).toHaveLength(4);
  });

  it('asks nothing of hosts that nobody watches', async () => {
    const engine = new FakeEngine(() => undefined);
    expect(await whileAtWork(groupControl(engine, AGENT_GROUP).hosts, () => Promise.resolve(7))).toBe(7);
    expect(engine.asked).toEqual([]);
  });
});
