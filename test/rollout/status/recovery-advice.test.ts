import { HostStatus } from '../../../lib/rollout/agent/host-status';
import { verdictOf } from '../../../lib/rollout/status/verdict';

const STOPPED = { problem: 'has exited', isStopped: true } as const;
const RUNS = { configuration: '3f2a91bc' };

/** Returns the last line of `status` for these failing services. A host `mq-1` belongs to the group `mq`. */
function lastAdvice(
  failing: readonly (Partial<HostStatus> & { readonly host: string })[],
): string | undefined {
  const groups = ['front', 'mq'].map((name) => ({
    name,
    backup: { problem: 'is overdue' },
    hosts: failing
      .filter(({ host }) => host.startsWith(name))
      .map((status) => ({ service: 'server', differing: [], ...status })),
  }));
  return verdictOf(groups, 'prod').advice.at(-1);
}

describe('the last line of status', () => {
  it.each<[string, Parameters<typeof lastAdvice>[0], string]>([
    ['one stopped host', [{ host: 'mq-2', ...STOPPED }], 'npx cdktf-brokers restart prod mq-2'],
    [
      'two stopped hosts, and proxies that miss them',
      [
        { host: 'front-1', problem: 'has no healthy server', ...RUNS },
        { host: 'mq-2', ...STOPPED },
        { host: 'mq-3', ...STOPPED },
      ],
      'npx cdktf-brokers restart prod mq',
    ],
    [
      'stopped hosts in two groups',
      [
        { host: 'front-1', ...STOPPED },
        { host: 'mq-1', ...STOPPED },
      ],
      'npx cdktf-brokers repair prod',
    ],
    ['a stopped sidecar', [{ host: 'mq-1', service: 'backup', ...STOPPED }], 'npx cdktf-brokers repair prod'],
    [
      'a removed container',
      [{ host: 'mq-1', ...STOPPED, problem: 'there is no container mq-1' }],
      'npx cdktf deploy prod',
    ],
    [
      'a machine that is away',
      [{ host: 'mq-1', problem: 'ops@10.0.0.1: no route' }],
      'npx cdktf deploy prod',
    ],
    [
      'an interrupted restore',
      [{ host: 'mq-1', problem: 'repeat cdktf-brokers restore', ...RUNS }],
      'repeat cdktf-brokers restore',
    ],
    [
      'a service that hangs',
      [{ host: 'mq-1', problem: 'does not answer', ...RUNS }],
      'npx cdktf-brokers restart prod mq-1',
    ],
  ])('is the command that helps with %s', (_, failing, command) => {
    expect(lastAdvice(failing)?.split(': ').at(-1)).toBe(command);
  });
});
