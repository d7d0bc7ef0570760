import { parseCauses } from '../../../../lib/rollout/agent/health/causes';
import { HostStatus } from '../../../../lib/rollout/agent/health/host-status';
import { decideState, judgeWrites, WriteAnswer } from '../../../../lib/rollout/operator/status/cluster-state';

const YES = {};
const reject = (...lines: readonly string[]) => ({ code: 1, stderr: `${lines.join('\n')}\n` });
const [SILENT, FULL] = [reject('cause: not-serving', 'closed'), reject('cause: maxmemory mq-2', 'full')];
const AS_FULL = {
  state: 'out of service',
  outage: 'full',
  writeCauses: [{ name: 'maxmemory', host: 'mq-2' }],
};
const OUTDATED = { differing: ['/a'] };

it.each<[string, Partial<WriteAnswer>[], Partial<HostStatus>, object]>([
  ['all hosts take writes', [YES, YES], {}, { state: 'healthy' }],
  ['a standby takes none', [SILENT, YES], {}, { state: 'healthy' }],
  ['unhealthy hosts take writes', [YES], { problem: 'lags' }, { state: 'degraded' }],
  ['healthy hosts take none', [SILENT, FULL, FULL], {}, AS_FULL],
  ['they take none while a deploy is due', [FULL], OUTDATED, AS_FULL],
  ['the check crashes on earlier scripts', [reject('ImportError')], OUTDATED, { state: 'healthy' }],
  [
    'the check fails without a cause',
    [reject('timed out')],
    {},
    { state: 'out of service', outage: 'timed out' },
  ],
  ['no host runs', [], { problem: 'has exited' }, { state: 'out of service', outage: 'no host is healthy' }],
  ['one queue takes none', [YES, { stdout: '1 of 9\n' }], {}, { state: 'degraded', partialOutage: '1 of 9' }],
  [
    'one healthy host takes none',
    [YES, reject('cause: not-serving', 'cause: drained', 'closed')],
    {},
    {
      state: 'degraded',
      partialOutage: 'clients of mq-2 cannot write',
      writeCauses: [{ name: 'drained', host: 'mq-2' }],
    },
  ],
])('judges a cluster where %s', (_, given, status, expected) => {
  const statuses = [1, 2, 3].map((number) => ({
    host: `mq-${number}`,
    service: 'server',
    differing: [],
    ...status,
  }));
  const answers = given.map((answer, index) => ({
    host: `mq-${index + 1}`,
    code: 0,
    stdout: '',
    stderr: '',
    ...answer,
  }));
  const writes = judgeWrites(statuses, answers);
  expect({ state: decideState(statuses, writes), ...writes }).toEqual(expected);
});

it('reads no cause whose words a shell or a tool would interpret', () => {
  const lines = ['cause: a mq-1 10.0.0.1:80', 'cause: b mq-1 $(id)', 'cause: c mq-1 --force', 'the cause: d'];
  expect(parseCauses(lines.join('\n'))).toEqual([{ name: 'a', host: 'mq-1', values: ['10.0.0.1:80'] }]);
});

it.each([
  ['members', 'degraded'],
  ['durability', 'degraded'],
  ['declaration', 'healthy'],
] as const)('judges healthy hosts with drift of the kind %s as %s', (kind, state) => {
  expect(decideState([{ host: 'mq-1', service: 'broker', differing: [] }], {}, [{ kind, text: '' }])).toBe(
    state,
  );
});
