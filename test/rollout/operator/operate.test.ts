import { AgentError } from '../../../lib/rollout/agent/agent-error';
import { INPUT_VARIABLE } from '../../../lib/rollout/agent/input';
import { operate } from '../../../lib/rollout/operator/operate';
import * as identity from '../../../lib/rollout/rules/identity-check';
import { stubGroup } from './stub-group';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it.each([
  ['{}', []],
  ['{"mq-1":{"count":1,"names":["jobs"]}}', [expect.stringContaining('jobs'), 'advice']],
  ['', { failure: 'the answer is incomplete' }],
  [new AgentError('timed out'), { failure: 'timed out' }],
])('tells replace about single replicas after the answer %s', async (answer, expected) => {
  const requireAnswer = (): Promise<string> =>
    answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
  const hosts = [{ name: 'mq-1', services: [{ name: 'server', requireAnswer }] }];
  const operator = { singleReplicas: { command: ['list'], what: 'queues', advice: 'advice' } };
  const print = vi.spyOn(console, 'log').mockReturnValue();
  vi.stubEnv(INPUT_VARIABLE, JSON.stringify({ operation: { command: 'single-replicas', host: 'mq-1' } }));
  await operate(
    { hosts, operator, commandService: 'server' } as never,
    { reached: hosts as never, gone: [] },
    {} as never,
  );
  expect(JSON.parse(String(print.mock.lastCall))).toEqual(expected);
});

it('logs the tool of cli, but not its arguments', async () => {
  const operation = { command: 'cli', tool: 'rabbitmqctl', words: ['change_password', 'app', 'secret'] };
  vi.stubEnv(INPUT_VARIABLE, JSON.stringify({ operation }));
  const log = vi.fn();
  await operate({ name: 'mq', hosts: [] } as never, { reached: [], gone: [] }, { log } as never);
  expect(log.mock.lastCall?.[0]).toEqual({ command: 'cli', detail: 'rabbitmqctl on mq' });
});

describe('an operation that changes hosts', () => {
  const GONE = { host: 'mq-2', service: 'server', problem: 'timed out', differing: [] };

  /** Runs it while another user has the lock. Resolves to its error, and the commands that the hosts got. */
  async function runWhileLocked(command: string, gone = [] as (typeof GONE)[]): Promise<readonly string[]> {
    const { group, commands } = stubGroup();
    const operation = { command, ids: ['old'], source: { group: 'mq', id: 'old' }, flags: [] };
    vi.stubEnv(INPUT_VARIABLE, JSON.stringify({ operation }));
    const lock = { hold: () => Promise.reject(new Error('locked')) };
    const error = await operate(group.declared, { ...group.hosts, gone }, lock as never).catch(String);
    return [String(error), ...commands];
  }

  it.each([
    'repair',
    'restart',
    'recover',
    'switch-over',
    'drill',
    'admit',
    'backup-delete',
    'backup-repair',
    'restore-preview',
    'restore-cancel',
    'restore',
  ])('does nothing without the lock: %s', async (command) => {
    vi.spyOn(identity, 'assertDataKept').mockResolvedValue();
    expect(await runWhileLocked(command)).toEqual(['Error: locked']);
  });

  it.each(['repair', 'restart', 'recover-plan', 'restore-preview'])(
    'first checks all hosts for lost data: %s',
    async (command) => {
      const check = vi.spyOn(identity, 'assertDataKept').mockRejectedValue(new Error('the data is gone'));
      expect(await runWhileLocked(command, [GONE])).toEqual(['Error: the data is gone']);
      expect(check.mock.lastCall?.[0].group.hosts.map(({ name }) => name)).toEqual(['mq-1', 'mq-2']);
    },
  );

  it('admits no older disk while an unreachable host may have newer data', async () => {
    expect(await runWhileLocked('admit', [GONE])).toEqual([expect.stringContaining('mq-2: timed out')]);
  });
});
