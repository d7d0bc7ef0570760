import { pause } from '../../../lib/rollout/agent/engine';
import { takeOut } from '../../../lib/rollout/agent/leave';
import { AGENT_GROUP, FakeEngine } from '../../docker/fake-engine';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it('shows the amounts of the remaining hosts while one leaves', async () => {
  vi.useFakeTimers();
  const log = vi.spyOn(console, 'log').mockReturnValue();
  const engine = new FakeEngine(() => undefined);
  vi.spyOn(engine, 'exec').mockImplementation(async (container, [program]) => {
    if (program === 'leave') await pause(20_000);
    const isBehind = program === 'how-far' && container === 'app-2';
    return { code: 0, stdout: isBehind ? 'progress: 2 5 entries is catching up' : '', stderr: '' };
  });
  const hosts = AGENT_GROUP.hosts.map((host) => ({
    ...host,
    services: host.services.map((each) => ({ ...each, operations: { ready: [], progress: ['how-far'] } })),
  }));
  const members = ['app-1', 'app-2', 'app-3'].map((host) => ({ host, container: host, engine }));
  const leaving = takeOut({ ...AGENT_GROUP, hosts, leaveCommand: ['leave'] }, members, members.slice(2));
  await Promise.all([leaving, vi.advanceTimersByTimeAsync(30_000)]);
  expect(log.mock.calls.join('\n')).toContain('(15 s): app-2 is catching up: 2 entries done, 5 entries left');
});
