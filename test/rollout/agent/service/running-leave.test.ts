import { groupControl } from '../../../../lib/docker/agent/docker-hosts';
import { AgentGroup } from '../../../../lib/docker/agent/request';
import { AGENT_GROUP, FakeEngine } from '../../../docker/fake-engine';

/** Waits in a group whose second host runs a `leaveCommand` for that many questions. */
async function awaitLeave(group: Partial<AgentGroup>, busyAnswers: number) {
  let left = busyAnswers;
  const engine = new FakeEngine((line) =>
    line.startsWith('exec app-2') && left-- > 0 ? { stdout: 'running\n' } : undefined,
  );
  const io = { print: vi.fn<(line: string) => void>(), now: Date.now, pause: () => Promise.resolve() };
  const control = groupControl(engine, { ...AGENT_GROUP, leaveCommand: ['leave'], ...group });
  const hasWaited = await control.awaitLeave?.(['app-1', 'app-2'], io);
  return { hasWaited, questions: engine.asked.length, lines: io.print.mock.calls.length };
}

it.each([
  ['asks each host once', {}, 0, { hasWaited: false, questions: 2, lines: 0 }],
  ['waits for the end of the command', {}, 3, { hasWaited: true, questions: 5, lines: 1 }],
  [
    'asks no group whose next command takes over',
    { leaveOnCancel: 'continue' },
    3,
    { hasWaited: false, questions: 0, lines: 0 },
  ],
] as const)('a deploy after a killed shrink %s', async (_, group, busyAnswers, expected) => {
  expect(await awaitLeave(group, busyAnswers)).toEqual(expected);
});

it('does not wait for longer than the command may take', async () => {
  await expect(awaitLeave({ limitSeconds: { leave: 120 } }, 9)).rejects.toThrow('has not ended after 120 s');
});
