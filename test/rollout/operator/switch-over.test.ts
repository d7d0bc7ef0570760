import { HostStatus } from '../../../lib/rollout/agent/health/host-status';
import { ReachedGroup } from '../../../lib/rollout/operator/reached-group';
import { switchOver } from '../../../lib/rollout/operator/restart';
import * as rules from '../../../lib/rollout/rules/restart';
import { targetsOf } from '../../../lib/rollout/rules/targets';
import { IO } from './stub-group';

let restarted: readonly string[];

beforeEach(() => {
  restarted = [];
  vi.spyOn(rules, 'restart').mockImplementation(({ group }, { shouldRestart }) => {
    restarted = targetsOf(group)
      .filter(shouldRestart)
      .map(({ host }) => host);
    return Promise.resolve();
  });
});

afterEach(() => {
  vi.restoreAllMocks();
});

/** Creates three hosts. mq-2 leads until a restart, and mq-1 after it. */
function createGroup(gone: readonly HostStatus[] = []): ReachedGroup {
  const hosts = ['mq-1', 'mq-2', 'mq-3'].map((name) => {
    const leads = (): Promise<boolean> => Promise.resolve(name === (restarted.length > 0 ? 'mq-1' : 'mq-2'));
    return { name, services: [{ name: 'server', declared: { operations: {} }, leads }] };
  });
  const reached = hosts.filter(({ name }) => !gone.some(({ host }) => host === name));
  return new ReachedGroup({ name: 'mq', hosts } as never, { reached: reached as never, gone });
}

it('a switch-over restarts only the leader', async () => {
  await switchOver(createGroup(), IO);
  expect(restarted).toEqual(['mq-2']);
});

it('a switch-over restarts nothing while a host is unreachable', async () => {
  const group = createGroup([{ host: 'mq-3', service: 'server', problem: 'timed out', differing: [] }]);
  await expect(switchOver(group, IO)).rejects.toThrow('mq-3: timed out');
  expect(restarted).toEqual([]);
});
