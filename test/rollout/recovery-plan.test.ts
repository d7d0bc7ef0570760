import { describe, expect, it } from 'vitest';
import { planRecovery, RecoveryPlan, RecoveryScope } from '../../lib/rollout/rules/recovery-plan';

const ANSWERS: Readonly<Record<string, object>> = {
  running: {},
  down: { down: 'is unreachable' },
  blocked: { obstacle: 'is a RAM node' },
};

/** @param states one word for each host: a key of `ANSWERS`, or the action that it proposes */
function plan(states: string, scope: Partial<RecoveryScope> = {}): RecoveryPlan {
  const reports = states.split(' ').map((state, index) => ({
    host: `mq-${index + 1}`,
    service: 'broker',
    ...(ANSWERS[state] ?? { action: state, effects: ['Loses messages.'] }),
  }));
  return planRecovery({ stack: 'prod', group: 'mq', ...scope }, reports);
}

describe('a recovery', () => {
  it.each([
    ['alone down down', {}, 'mq-1 alone'],
    ['down alone empty', { host: 'mq-2' }, 'mq-2 alone'],
    ['running accept-loss accept-loss', {}, 'mq-2 accept-loss,mq-3 accept-loss'],
    ['running accept-loss accept-loss', { host: 'mq-3' }, 'mq-3 accept-loss'],
    ['running recover-quorum blocked', { host: 'mq-1' }, 'mq-2 recover-quorum'],
  ])('of "%s" with %j takes the steps %s', (states, scope, expected) => {
    expect(
      plan(states, scope)
        .steps.map(({ host, action }) => `${host} ${action}`)
        .join(),
    ).toBe(expected);
  });

  it.each([
    ['running running running', {}, 'mq needs no recovery'],
    ['running running down', { survivorLimit: 'No writes.' }, 'mq needs no recovery'],
    ['running down down', { survivorLimit: 'No writes.' }, 'mq-3: is unreachable\nNo writes.'],
    ['blocked down down', {}, 'cannot be recovered now:\n  mq-1: is a RAM node'],
    ['down down down', {}, 'mq is not running'],
    ['alone down down', { host: 'mq-2' }, 'mq-2 is not running'],
    ['alone empty down', { host: 'mq-2' }, 'is mq-1, not mq-2'],
    ['alone running running', {}, 'other hosts are running: mq-2, mq-3'],
    ['alone blocked down', {}, 'other hosts are running: mq-2.'],
    ['alone alone down', { host: 'mq-2' }, 'other hosts are running: mq-1.'],
  ])('of "%s" with %j is rejected', (states, scope, reason) => {
    expect(() => plan(states, scope)).toThrow(reason);
  });

  it('names the missing hosts, the loss and the limit before it asks', () => {
    expect(plan('alone down empty', { survivorLimit: 'No writes.' }).warning.split('\n')).toEqual([
      'If you can bring these back, do that instead. It loses nothing:',
      '  mq-2: is unreachable',
      'mq-1 (broker):',
      '  Loses messages.',
      'No writes.',
    ]);
  });
});
