import { drill } from '../../../lib/rollout/operator/drill';
import { ReachedGroup } from '../../../lib/rollout/operator/reached-group';
import { IO, stubGroup } from './stub-group';

const HEALTHY = { service: 'server', configuration: 'c', differing: [] };
const report = (status: object, answers = {}): object => ({ status: { ...HEALTHY, ...status }, answers });
const OTHER = { host: 'mq-2' };

/** Runs a drill on a healthy mq-1, and on mq-2, which is unreachable if it has no report. */
async function runDrill(other: readonly object[]): Promise<{ error: unknown; commands: readonly string[] }> {
  const { group: one, commands } = stubGroup();
  const declared = {
    ...one.declared,
    hosts: [...one.declared.hosts, { name: 'mq-2' }],
    operator: { drill: ['drill'], drillSender: ['sender'] },
  };
  const gone = other.length === 0 ? [{ ...HEALTHY, ...OTHER, problem: 'timed out' }] : [];
  const group = new ReachedGroup(declared as never, { ...one.hosts, gone });
  vi.spyOn(group, 'ask').mockResolvedValue([report({ host: 'mq-1' }), ...other] as never);
  return { error: await drill(group, IO).catch(String), commands };
}

it('a drill begins if every host may stop', async () => {
  expect((await runDrill([report(OTHER)])).commands).toContain('drill prepare');
});

it.each([
  ['timed out', []],
  ['is loading', [report({ ...OTHER, problem: 'is loading' })]],
  ['a replica is behind', [report(OTHER, { mayStop: { code: 75, stderr: 'a replica is behind' } })]],
  ['has files that differ', [report({ ...OTHER, differing: ['/etc/server.conf'] })]],
])('a drill kills nothing if a host reports: %s', async (reason, other) => {
  const { error, commands } = await runDrill(other);
  expect(error).toContain(`no spare replica:\n  mq-2: ${reason}`);
  expect(commands).toEqual([]);
});
