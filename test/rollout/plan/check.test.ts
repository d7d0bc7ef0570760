import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { PLAN_ACTION } from '../../../lib/rollout/agent/input';
import { checkGroup } from '../../../lib/rollout/plan/check';
import { HOST_SECONDS, HostFacts } from '../../../lib/rollout/plan/facts';
import { PlanResult } from '../../../lib/rollout/plan/result';
import { CONFIGURATION, createHost, GROUP } from './hosts';

/** Checks a group with a missing queue. `asked` has a `+` for each host that was asked to compare. */
async function check(group = GROUP, hanging?: string): Promise<PlanResult & { asked: string }> {
  const asked: string[] = [];
  const result = await checkGroup(
    group,
    {},
    async ({ name }, compares) => {
      asked.push(compares ? `${name}+` : name);
      if (name === hanging) await Promise.race([]);
      return { name, ...createHost(compares ? { drift: ['queue a is missing'] } : {}) };
    },
    () => expect.unreachable('nothing has changed'),
  );
  return { ...result, asked: asked.join(' ') };
}

describe('the check of a group in a plan', () => {
  it('asks each host once, and lets one compare the declarations', async () => {
    expect(await check()).toMatchObject({ asked: 'mq-1+ mq-2 mq-3', differences: '  queue a is missing' });
  });

  it('lets each host compare where each has its own declarations', async () => {
    const { asked, differences } = await check({ ...GROUP, joinsEachHost: true });
    expect(asked).toBe('mq-1+ mq-2+ mq-3+');
    expect(differences).toContain('mq-3: queue a is missing');
  });

  it('gives up on a host that hangs, and lets another one compare', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const result = check(GROUP, 'mq-1');
    await vi.advanceTimersByTimeAsync(HOST_SECONDS * 1000);
    expect(await result).toMatchObject({
      asked: 'mq-1+ mq-2 mq-3 mq-2+',
      differences: '  queue a is missing',
      unchecked: '  mq-1: no answer within 25 s',
    });
  });

  it.each<[string, boolean, Omit<HostFacts, 'name'>, string]>([
    ['nothing has changed', false, createHost(), ''],
    ['the code has changed', true, createHost(), 'mq-1 mq-2 mq-3'],
    ['a deploy has failed', false, { ...createHost(), isUnfinished: true }, 'mq-1 mq-2 mq-3'],
    [
      'a file is not delivered',
      false,
      createHost({ differing: [CONFIGURATION.deliveredTo] }),
      'mq-1 mq-2 mq-3',
    ],
    ['a host is down', true, createHost({ state: 'stopped' }), 'mq-2 mq-3'],
    ['a host has other scripts', true, createHost({ differing: ['scripts'] }), 'mq-1 mq-2 mq-3'],
  ])('chooses the hosts that check a change when %s', async (_, isChanged, first, expected) => {
    const asked: string[] = [];
    const { unchecked } = await checkGroup(
      GROUP,
      { isChanged },
      ({ name }) => Promise.resolve({ name, ...(name === 'mq-1' ? first : createHost({ drift: [] })) }),
      ({ name }) => {
        asked.push(name);
        throw new Error('gone');
      },
    );
    expect(asked.join(' ')).toBe(expected);
    expect(unchecked).toBe(expected && `  ${asked.join(', ')}: the change was not checked: gone`);
  });

  it.each(['docker', 'ssh', 'alicloud'])('succeeds with a warning when the %s agent fails', (platform) => {
    const input = JSON.stringify({ input: JSON.stringify({ request: 'none.json' }) });
    const args = [resolve(`dist/lib/${platform}/agent/main.js`), PLAN_ACTION];
    const result = JSON.parse(
      execFileSync(process.execPath, args, { input, encoding: 'utf8' }),
    ) as PlanResult;
    expect(result.rollOut).toBe('false');
    expect(result.unchecked).toContain('none.json is missing');
  });
});
