import { pause } from '../../../../lib/rollout/agent/engine/engine';
import { takeOut } from '../../../../lib/rollout/agent/service/leave';
import { AGENT_GROUP, FakeEngine } from '../../../docker/fake-engine';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it('shows the amounts of the remaining hosts while one leaves', async () => {
  vi.useFakeTimers();
  const log = vi.spyOn(console, 'log').mockReturnValue();
  const engine = new FakeEngine(() => undefined);
  vi.spyOn(engine, 'exec').mockImplementation(async (container, command) => {
    if (command.includes('leave')) await pause(20_000);
    const isBehind = command[0] === 'how-far' && container === 'app-2';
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

it.each([
  ['follows its preparation', 0, true],
  ['also runs on hosts of an earlier release, which cannot prepare it', 1, true],
  ['does not begin if its preparation objects', 3, false],
])('a leave %s', async (_, code, leaves) => {
  vi.spyOn(console, 'log').mockReturnValue();
  const engine = new FakeEngine(() => undefined);
  const exec = vi
    .spyOn(engine, 'exec')
    .mockImplementation((_container, command) =>
      Promise.resolve({ code: command.includes('prepare') ? code : 0, stdout: '', stderr: 'has messages' }),
    );
  const members = ['app-1', 'app-2', 'app-3'].map((host) => ({ host, container: host, engine }));
  const group = { ...AGENT_GROUP, prepareLeaveCommand: ['prepare'], leaveCommand: ['leave'] };
  const error = await takeOut(group, members, members.slice(2)).then(() => '', String);
  const commands = exec.mock.calls.map(([, command]) => command.slice(-2).join(' '));
  expect(commands.find((command) => command.endsWith('app-3'))).toBe('prepare app-3');
  expect(commands.includes('leave app-3')).toBe(leaves);
  expect(error).toMatch(leaves ? /^$/ : /app-3 cannot leave app: has messages/);
});
