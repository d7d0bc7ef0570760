import { OperatorSpec } from '../../../../lib/core/model/product/operator';
import { groupControl } from '../../../../lib/docker/agent/docker-hosts';
import { CommandResult } from '../../../../lib/rollout/agent/engine/engine';
import { INPUT_VARIABLE } from '../../../../lib/rollout/agent/input';
import { AGENT_GROUP, FakeEngine } from '../../../docker/fake-engine';

const OPERATOR: Partial<OperatorSpec> = {
  takesWrites: ['writes'],
  remedies: { alarm: [{ text: 'Free the disk of {hosts}', next: 'deploy' }] },
};
const GROUP = { ...AGENT_GROUP, stack: 'prod', operator: OPERATOR as OperatorSpec };
const ALARM = { code: 1, stderr: 'cause: alarm app-2\nthe disk is full' };
const STANDBY = { code: 1, stderr: 'cause: not-serving\nit is a standby' };
const ADVICE = '\n  Free the disk of app-2: npx cdktf deploy prod';

afterEach(() => void vi.useRealTimers().unstubAllEnvs());

it.each<[string, Partial<CommandResult>[], string | undefined]>([
  ['the first host takes writes', [{}, ALARM], undefined],
  ['another host takes writes', [STANDBY, {}], undefined],
  ['an alarm ends within seconds', [ALARM, ALARM, {}], undefined],
  ['the check fails without a cause', [{ code: 1 }], undefined],
  ['an alarm lasts', [STANDBY, ALARM], `clients cannot write: the disk is full${ADVICE}`],
  ['some writes fail', [{ ...ALARM, code: 0, stdout: 'topic a' }], `some writes fail: topic a${ADVICE}`],
  [
    'the product has no advice',
    [STANDBY],
    'clients cannot write: it is a standby\n  To see what helps: npx cdktf-brokers status prod',
  ],
])('ends a roll-out where %s', async (_, answers, text) => {
  vi.useFakeTimers();
  let asked = 0;
  const engine = new FakeEngine(() => answers[asked++ % answers.length]);
  const failure = groupControl(engine, GROUP).describeFailingWrites?.();
  await vi.runAllTimersAsync();
  expect(await failure).toBe(text);
});

it('ends a roll-out with the kept values, and no other drift', async () => {
  const engine = new FakeEngine(() => ({ stdout: 'queue a is classic\nkept\tlimit\t9\t1\tlimit: 9\tset 1' }));
  const text = await groupControl(engine, { ...AGENT_GROUP, driftCommand: ['drift'] }).warnings?.();
  expect(text).toMatch(/^Warning: limit is 9, but the code declares 1\. .*\n.*limit: 9\n.* -- set 1$/);
});

it.each([
  ['locked\tapp\twas deleted', '{}', /^Warning: user app was deleted by hand.*rotate prod app\/user-app/s],
  ['members\tqueue a\tqueue a has 2 members', '{}', /^Warning: queue a has 2 members\n.*repair prod$/],
  ['members\tqueue a\tqueue a has 2 members', '{"repairs":{"declarations":true}}', /^$/],
])('ends a roll-out that leaves %j, and has the input %s', async (stdout, input, expected) => {
  vi.stubEnv(INPUT_VARIABLE, input);
  const group = { ...AGENT_GROUP, stack: 'prod', driftCommand: ['drift'] };
  expect(await groupControl(new FakeEngine(() => ({ stdout })), group).warnings?.()).toMatch(expected);
});
