import { ContainerService } from '../../../lib/rollout/agent/container-service';
import { groupStatus, repair, SeenHosts } from '../../../lib/rollout/agent/drift';
import { HostStatus } from '../../../lib/rollout/agent/host-status';
import { DeclaredGroup } from '../../../lib/rollout/agent/request';
import { RollOutError, RollOutIo } from '../../../lib/rollout/rules/control';
import { chooseNextSteps } from '../../../lib/rollout/status/next-steps';
import { verdictOf } from '../../../lib/rollout/status/verdict';

const GROUP = {
  name: 'mq',
  commandService: 'broker',
  driftCommand: ['drift'],
  joinedCommand: ['declare'],
} as unknown as DeclaredGroup;
const SERVES: HostStatus = { host: 'mq-1', service: 'broker', configuration: '3f2a91bc', differing: [] };

/** Creates hosts with these statuses, which return `answers` in order. */
function hosts(changes: readonly Partial<HostStatus>[], ...answers: (string | Error)[]) {
  const asked: string[] = [];
  const statuses = changes.map((change, index) => ({ ...SERVES, host: `mq-${index + 1}`, ...change }));
  const reached = statuses.map(({ host }) => {
    const requireWithOtherStacks = (command: readonly string[]): Promise<string> => {
      asked.push(`${host} ${command.join(' ')}`);
      const answer = answers.shift() ?? '';
      return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
    };
    return {
      name: host,
      services: [{ name: 'broker', requireWithOtherStacks } as unknown as ContainerService],
    };
  });
  return { seen: { reached, statuses } satisfies SeenHosts, asked };
}

async function repaired(seen: SeenHosts): Promise<readonly string[]> {
  const printed: string[] = [];
  await repair(GROUP, seen, { print: (line: string) => printed.push(line) } as unknown as RollOutIo);
  return printed;
}

describe('the drift of a group', () => {
  it('comes from the first healthy host with the declared files', async () => {
    const { seen, asked } = hosts([{ problem: 'is stopped' }, { differing: ['/a'] }, {}, {}], 'one\ntwo');
    expect((await groupStatus(GROUP, seen)).drift).toEqual(['one', 'two']);
    expect(asked).toEqual(['mq-3 drift']);
  });

  it('comes from each host where each has its own declarations', async () => {
    const { seen } = hosts([{}, {}], '', 'user a is missing');
    const { drift } = await groupStatus({ ...GROUP, joinsEachHost: true }, seen);
    expect(drift).toEqual(['mq-2: user a is missing']);
  });

  it.each<[string, Partial<HostStatus>, string | Error, number, string | undefined]>([
    ['nothing differs', {}, '', 0, undefined],
    ['a queue is missing', {}, 'queue a is missing', 3, 'npx cdktf-brokers repair prod'],
    ['a deploy is due', { differing: ['/a'] }, '', 3, 'npx cdktf deploy prod'],
    ['a host is down', { problem: 'is stopped', isStopped: true }, '', 1, 'npx cdktf-brokers repair prod'],
    ['the comparison fails', {}, new RollOutError('no answer'), 1, undefined],
  ])('decides the exit code of status where %s', async (_, change, answer, code, command) => {
    const status = await groupStatus(GROUP, hosts([change], answer).seen);
    const verdict = verdictOf([{ ...status, nextSteps: chooseNextSteps(status, 'prod') }], 'prod');
    expect([verdict.code, verdict.advice[0]?.split(': ')[1]]).toEqual([code, command]);
  });
});

describe('a repair', () => {
  it('changes nothing where nothing differs', async () => {
    const { seen, asked } = hosts([{}], '');
    expect([await repaired(seen), asked]).toEqual([['mq: matches the code'], ['mq-1 drift']]);
  });

  it('prints each change, and compares again', async () => {
    const { seen, asked } = hosts([{}], 'queue a is missing', 'made queue a', '');
    expect(await repaired(seen)).toEqual(['mq: made queue a', 'mq: matches the code again']);
    expect(asked).toEqual(['mq-1 drift', 'mq-1 declare', 'mq-1 drift']);
  });

  it('fails with what it could not fix', async () => {
    const { seen } = hosts([{}], 'queue a is classic', '', 'queue a is classic');
    await expect(repaired(seen)).rejects.toThrow('mq: still differs:\n  queue a is classic');
  });

  it('does not report a group without a healthy host as matching the code', async () => {
    expect(await repaired(hosts([{ problem: 'has no majority' }]).seen)).toEqual([]);
  });

  it('asks nothing while a host has other declarations than the code', async () => {
    const { seen, asked } = hosts([{}, { differing: ['/a'] }], 'queue a is missing');
    await expect(repaired(seen)).rejects.toThrow('mq-2 has files that differ from the code. Deploy first');
    expect(asked).toEqual([]);
  });
});
