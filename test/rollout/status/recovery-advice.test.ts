import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { KAFKA } from '../../../lib/kafka/product';
import { RABBITMQ } from '../../../lib/rabbitmq/product';
import { RABBITMQ_REMEDIES } from '../../../lib/rabbitmq/remedies';
import { ROCKETMQ } from '../../../lib/rocketmq/product';
import { GroupStatus } from '../../../lib/rollout/agent/health/group-status';
import { HostStatus } from '../../../lib/rollout/agent/health/host-status';
import { chooseNextSteps, ProductAdvice } from '../../../lib/rollout/status/next-steps';
import { COMMON_REMEDIES } from '../../../lib/rollout/status/remedies';
import { verdictOf } from '../../../lib/rollout/status/verdict';
import { VALKEY } from '../../../lib/valkey/product';
import { ZOOKEEPER } from '../../../lib/zookeeper/product';

type Fault = Partial<HostStatus>;

const FINE = { configuration: '3f2a91bc' };
const STOPPED = { problem: 'has exited', isStopped: true } as const;
const AWAY = { problem: 'no route' };
const OUTAGE = { state: 'out of service', outage: 'no writes' } as const;
/** The sentence names commands that the advice must not pick up. */
const UNEXPLAINED = { ...FINE, problem: 'queue cdktf-brokers restore: deploy' };
const report = (name: string): Fault => ({ ...UNEXPLAINED, causes: [{ name }] });
const [CUT, HANGS, EMPTY] = [report('network'), report('unresponsive'), report('needs-recovery')];

function describeGroup(
  faults: readonly Fault[],
  more: Partial<GroupStatus> = {},
  product: ProductAdvice = {},
): GroupStatus {
  const { name = 'mq' } = more;
  const hosts = faults.map((fault, index) => ({
    host: `${name}-${index + 1}`,
    service: 'server',
    differing: [],
    ...fault,
  }));
  const group = { name, hosts, ...more };
  return { ...group, nextSteps: chooseNextSteps(group, 'prod', { remedies: RABBITMQ_REMEDIES, ...product }) };
}

const listCommands = (...groups: readonly GroupStatus[]): readonly string[] =>
  verdictOf(groups, 'prod').advice.map((line) => line.replace(/.*: npx (cdktf-brokers )?/, ''));

describe('the advice of status', () => {
  it.each<[string, Fault[], string[]]>([
    ['healthy hosts', [FINE, FINE], []],
    ['one stopped host', [CUT, STOPPED, FINE], ['restart prod mq-2']],
    ['two stopped hosts', [CUT, STOPPED, STOPPED], ['repair prod']],
    ['the only host, stopped', [STOPPED], ['repair prod']],
    ['a stopped sidecar', [FINE, FINE, { host: 'mq-1', service: 'backup', ...STOPPED }], ['repair prod']],
    ['a removed container', [FINE, { ...STOPPED, causes: [{ name: 'missing' }] }], ['cdktf deploy prod']],
    ['a machine that is away', [FINE, AWAY], ['replace prod mq-2', 'cdktf deploy prod']],
    ['two machines that are away', [FINE, AWAY, AWAY], ['cdktf deploy prod']],
    ['an interrupted restore', [report('restore-unfinished')], ['restore prod mq']],
    ['a cut link', [CUT, CUT, FINE], ['status prod']],
    [
      'members of an interrupted growth that was reverted',
      [{ ...CUT, differing: ['members'] }, CUT],
      ['cdktf deploy prod', 'cdktf deploy prod'],
    ],
    [
      'members of an interrupted growth',
      [{ ...CUT, unfinished: 'change' }, CUT],
      ['cdktf deploy prod', 'cdktf deploy prod'],
    ],
    ['a host that others wait for', [CUT, report('starting'), report('waiting')], ['logs prod mq-2']],
    ['a service that hangs', [HANGS, FINE], ['restart prod mq-1']],
    [
      'two that hang beside a host with the data',
      [HANGS, HANGS, CUT],
      ['restart prod mq-1', 'restart prod mq-2'],
    ],
    ['the only host, hanging', [HANGS], ['logs prod mq-1']],
    ['two lost disks', [CUT, EMPTY, EMPTY], ['recover prod mq']],
    [
      'two lost disks and a survivor that hangs',
      [HANGS, EMPTY, EMPTY],
      ['logs prod mq-1', 'recover prod mq'],
    ],
    ['a lost disk while a stopped host may have the data', [STOPPED, STOPPED, EMPTY], ['repair prod']],
    ['the scripts of an earlier release', [UNEXPLAINED, FINE], ['logs prod mq-1']],
    ['a cause without a remedy', [report('constructor'), FINE], ['logs prod mq-1']],
  ])('helps with %s', (_, faults, commands) => {
    expect(listCommands(describeGroup(faults))).toEqual(commands);
  });

  it('names each host and each fault', () => {
    const writeCauses = [
      { name: 'drained', host: 'mq-2' },
      { name: 'drained', host: 'mq-3' },
      { name: 'disk-limit-raised', host: 'mq-1', values: ['50'] },
    ];
    const faults = [UNEXPLAINED, UNEXPLAINED, UNEXPLAINED, STOPPED];
    expect(listCommands(describeGroup(faults, { ...OUTAGE, writeCauses }))).toEqual([
      'cli prod mq --host mq-1 -- rabbitmqctl set_disk_free_limit 50',
      'cli prod mq --host mq-2 -- rabbitmq-upgrade revive',
      'cli prod mq --host mq-3 -- rabbitmq-upgrade revive',
      'repair prod',
    ]);
  });

  it('restarts nothing for writes that fail on healthy hosts', () => {
    const outage = { ...OUTAGE, writeCauses: [{ name: 'writes-rejected', host: 'mq-2' }] };
    expect(listCommands(describeGroup([FINE, FINE], outage))).toEqual(['logs prod mq-2']);
    expect(
      listCommands(
        describeGroup([FINE, FINE], { ...outage, differences: [{ kind: 'declaration', text: 'a' }] }),
      ).at(-1),
    ).toBe('repair prod');
  });

  it('offers to continue alone only with data, without a running peer, and before the safe way', () => {
    const advise = (faults: readonly Fault[], continuesAlone = true): readonly string[] =>
      listCommands(describeGroup(faults, OUTAGE, { continuesAlone }));
    expect(advise([AWAY, CUT, AWAY])).toEqual(['recover prod mq-2', 'cdktf deploy prod']);
    expect(advise([AWAY, CUT, AWAY], false)).toEqual(['cdktf deploy prod']);
    expect(advise([AWAY, CUT, CUT])).toEqual(['cdktf deploy prod']);
    expect(advise([AWAY, report('waiting'), AWAY])).toEqual(['cdktf deploy prod']);
  });

  it('leaves out proxies that wait for their servers, and ends with the cluster that is out of service', () => {
    const front = describeGroup([report('waiting')], { name: 'front', ...OUTAGE });
    const degraded = describeGroup([FINE, HANGS], { name: 'kv', backup: { problem: 'is overdue' } });
    expect(listCommands(describeGroup([STOPPED], OUTAGE), front, degraded)).toEqual([
      'backup now prod',
      'restart prod kv-2',
      'repair prod',
    ]);
    expect(listCommands(front)).toEqual(['logs prod front-1']);
  });

  it('restarts a host without data even if it is the last, and no host with unreplicated data', () => {
    expect(listCommands(describeGroup([HANGS], {}, { data: 'none' }))).toEqual(['restart prod mq-1']);
    expect(listCommands(describeGroup([HANGS, FINE], {}, { data: 'unreplicated' }))).toEqual([
      'logs prod mq-1',
    ]);
  });
});

it.each([RABBITMQ, KAFKA, ROCKETMQ, VALKEY, ZOOKEEPER])(
  '$title has a remedy for each cause, with a tool of cli',
  (product) => {
    const { remedies = {}, tools = {} } = product.commands?.() ?? {};
    const folder = join(__dirname, '../../../lib', product.kind, 'node');
    const source = readdirSync(folder)
      .map((file) => readFileSync(join(folder, file), 'utf8'))
      .join('\n');
    const named =
      source.match(/(?<=fail_as |[)|] reject |cause=["']|reject\("|Re(?:ject|fuse)\(\[")[a-z-]+/g) ?? [];
    expect(named).not.toEqual([]);
    expect(named.filter((name) => !(name in { ...COMMON_REMEDIES, ...remedies, 'not-serving': [] }))).toEqual(
      [],
    );
    const used = Object.values(remedies).flatMap((steps) =>
      steps.flatMap(({ next }) => / -- (\S+)/.exec(next)?.[1] ?? []),
    );
    expect(used.filter((tool) => !(tool in tools))).toEqual([]);
  },
);
