import { AgentError } from '../../../lib/rollout/agent/agent-error';
import { ReachedGroup } from '../../../lib/rollout/operator/reached-group';
import { GroupRecovery } from '../../../lib/rollout/operator/recover';
import { IO, stubGroup } from './stub-group';

const steps = [{ host: 'mq-1', service: 'server', action: 'continue', effects: ['loses one queue'] }];

it('a recovery takes the confirmed step', async () => {
  const { group, commands } = stubGroup({ 'recover plan': { stdout: 'continue\nloses one queue' } });
  expect(await new GroupRecovery(group, IO).run({ command: 'recover', steps })).toBe(0);
  expect(commands).toContain('recover continue');
});

it('a recovery takes no step that would now lose more than was confirmed', async () => {
  const { group, commands } = stubGroup({ 'recover plan': { stdout: 'continue\nloses two queues' } });
  await expect(new GroupRecovery(group, IO).run({ command: 'recover', steps })).rejects.toThrow(
    'has changed since you confirmed',
  );
  expect(commands).toEqual(['recover plan']);
});

describe('a recovery without mq-2', () => {
  const fail = (): Promise<never> => Promise.reject(new AgentError('timed out'));
  const STATES = {
    'a machine that does not answer': { problem: 'timed out' },
    'a machine that rejects the login': { problem: 'no key', isUnknown: true },
    'a stopped instance': { problem: 'is stopped', causes: [{ name: 'missing' }] },
    'an engine that does not answer': { engine: { exec: fail, whyDown: fail } },
    'a stopped container': { engine: { exec: fail, whyDown: () => Promise.resolve('has exited') } },
    'a running server that fails': { engine: { exec: fail, whyDown: () => Promise.resolve() } },
  };

  /** Resolves to the warning, or to the reason for the rejection. */
  function plan(name: keyof typeof STATES, action: string): Promise<string> {
    const { declared, hosts } = stubGroup({ 'recover plan': { stdout: action } }).group;
    const state = STATES[name];
    const other = { name: 'mq-2', address: '10.0.0.2', services: [{ name: 'server', ...state }] } as never;
    const found =
      'engine' in state
        ? { ...hosts, reached: [...hosts.reached, other] }
        : { ...hosts, gone: [{ host: 'mq-2', service: 'server', ...state } as never] };
    const group = new ReachedGroup({ ...declared, hosts: [...declared.hosts, other] }, found);
    return new GroupRecovery(group, IO).plan('mq-1').then(({ warning }) => warning, String);
  }

  afterEach(() => vi.unstubAllEnvs());

  it.each<[keyof typeof STATES, string, string, RegExp]>([
    ['a machine that does not answer', 'alone', '', /^Error.*still serve.*BROKERS_WITHOUT=10.0.0.2@\S+Z$/s],
    ['a machine that does not answer', 'continue', '10.0.0.9@NOW', /^Error.*=10.0.0.9@\S+,10.0.0.2@\S+$/s],
    ['a machine that does not answer', 'alone', '10.0.0.2@2026-05-04T09:30:00Z', /^Error.*still serve/s],
    ['a machine that does not answer', 'alone', '10.0.0.2', /^Error.*still serve/s],
    [
      'a machine that does not answer',
      'alone',
      '10.0.0.2@NOW',
      /^mq-2 cannot be reached, and may still serve/,
    ],
    ['a machine that does not answer', '', '', /needs no recovery/],
    ['a machine that rejects the login', 'alone', '', /^Error.*Restore your access/s],
    ['a machine that rejects the login', 'alone', '10.0.0.2@NOW', /^mq-2 cannot be reached/],
    ['an engine that does not answer', 'alone', '', /^Error.*may still serve/],
    ['a stopped instance', 'alone', '', /^If you can bring these back/],
    ['a stopped container', 'alone', '', /^If you can bring these back/],
    ['a running server that fails', 'continue', '', /^These hosts are running.*mq-2: timed out/s],
  ])('on %s, with the step %j and BROKERS_WITHOUT=%s', async (state, action, confirmed, expected) => {
    vi.stubEnv('BROKERS_WITHOUT', confirmed.replace('NOW', new Date().toISOString()));
    expect(await plan(state, action)).toMatch(expected);
  });
});
