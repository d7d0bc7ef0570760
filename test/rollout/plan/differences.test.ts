import { HOSTS_PATH } from '../../../lib/core/node/bundle';
import { recoveryOf } from '../../../lib/rollout/agent/cluster-deploy';
import { parseDrift } from '../../../lib/rollout/agent/health/drift-lines';
import { decidePlan } from '../../../lib/rollout/plan/differences';
import { HostFacts } from '../../../lib/rollout/plan/facts';
import { CheckedChange } from '../../../lib/rollout/plan/rejections';
import { PlanResult } from '../../../lib/rollout/plan/result';
import { BROKER, CONFIGURATION, createHost, EMPTY, GROUP, IDENTITY } from './hosts';

type Host = Omit<HostFacts, 'name'>;

const COMPARED = createHost({ drift: [] });
const SILENT = { services: [], unreachable: 'no answer' };
const EMPTIED = createHost({ data: { ...EMPTY, record: IDENTITY } });
const RESTART = 'mq-2: /etc/mq.conf differs from the code; reverting it restarts the service';

function decide(
  hosts: readonly Host[],
  isChanged = false,
  changes: readonly CheckedChange[] = [],
): PlanResult {
  const named = hosts.map((host, index) => ({ ...host, name: `mq-${index + 1}` }));
  return decidePlan(named, { group: GROUP, isChanged, recovery: recoveryOf(GROUP) }, changes);
}

describe('what a plan says of its hosts', () => {
  it('is nothing while they are as declared', () => {
    expect(decide([COMPARED, createHost()])).toMatchObject({
      rollOut: 'false',
      prepare: 'false',
      poolSteps: 'false',
      differences: '',
      unchecked: '',
    });
  });

  it.each<[string, Host]>([
    ['mq-2: service broker is stopped', createHost({ state: 'stopped' })],
    ['mq-2: service broker is missing', createHost({ state: 'missing' })],
    ['mq-2: the machine is stopped', { services: [], machine: 'stopped' }],
    ['mq-2: the machine is missing', { services: [], machine: 'missing' }],
    ['mq-2: service broker has lost its data since the last deploy', EMPTIED],
    ['mq-2: not mounted', createHost({ data: { ...EMPTY, folder: 'unmounted', problem: 'not mounted' } })],
    ['the last roll-out has not finished', { ...createHost(), isUnfinished: true }],
    ['the last roll-out has not finished', createHost({ isUnapplied: true })],
    [RESTART, createHost({ edited: [CONFIGURATION.path] })],
    ['queue orders is missing', createHost({ drift: ['queue orders is missing'] })],
  ])('is "%s", also beside a change of the code', (line, host) => {
    for (const isChanged of [false, true])
      expect(decide([COMPARED, host], isChanged)).toMatchObject({
        rollOut: 'true',
        differences: `  ${line}`,
      });
  });

  it.each<[string, Host]>([
    [RESTART, createHost({ differing: [CONFIGURATION.deliveredTo] })],
    ['scripts differ from the code', createHost({ differing: ['scripts'] })],
    ['mq-2: /a.service differs', { ...createHost(), differing: ['/a.service'] }],
    [
      'service exporter is missing',
      createHost({ state: 'missing', declared: { ...BROKER, name: 'exporter' } }),
    ],
  ])('is "%s" only if the code has not changed', (line, host) => {
    expect(decide([COMPARED, host]).differences).toContain(line);
    expect(decide([COMPARED, host], true).differences).toBe('');
  });

  it('is a warning without a roll-out for a kept value', () => {
    const hosts = [createHost({ drift: ['kept\tlimit\t9\t1\tlimit: 9\tset 1'] })];
    const { rollOut, repairs, differences } = decide(hosts);
    expect([rollOut, JSON.parse(repairs)]).toMatchObject(['false', { declarations: false }]);
    expect(differences).toMatch(/limit is 9, but the code declares 1\. .*\n.*limit: 9\n.* -- set 1$/);
    expect(decide(hosts, true).differences).toContain('unless this plan changes it, which could delete data');
  });

  it('is nothing of hosts that the code has just added', () => {
    const old = createHost({ differing: [HOSTS_PATH], drift: [] });
    const added: Host[] = [
      createHost({ state: 'missing', data: EMPTY }),
      { services: [], machine: 'missing' },
    ];
    expect(decide([old, ...added], true)).toMatchObject({ differences: '', unchecked: '' });
  });

  it('is that all data is lost, with the confirmation, unless a silent host may have it', () => {
    const replaced = createHost({ state: 'missing', data: EMPTY });
    expect(decide([replaced, replaced]).differences).toMatch(/all data .* is gone[^]*BROKERS_START_EMPTY=mq/);
    expect(decide([EMPTIED, SILENT]).differences).not.toContain('is gone');
  });

  it('is that the data may be lost if all machines are deleted', () => {
    const [deleted, stopped] = [
      { services: [], machine: 'missing' },
      { services: [], machine: 'stopped' },
    ] as const;
    expect(decide([deleted, deleted], true).differences).toContain('no host is left');
    for (const other of [stopped, SILENT, COMPARED])
      expect(decide([deleted, other]).differences).not.toContain('no host is left');
  });

  it('is only a warning for hosts that cannot be asked', () => {
    expect(decide([SILENT, SILENT])).toMatchObject({
      rollOut: 'false',
      prepare: 'false',
      differences: '',
      unchecked: '  mq-1, mq-2: no answer',
    });
    expect(decide([createHost()]).unchecked).toContain('the declarations were not compared');
  });

  it('lets the deploy revert only what it has named', () => {
    const hosts = [createHost({ drift: ['a'] }), createHost({ edited: [CONFIGURATION.path] })];
    expect(JSON.parse(decide(hosts).repairs)).toEqual({ files: ['mq-2/broker'], declarations: true });
    expect(JSON.parse(decide([COMPARED]).repairs)).toEqual({ files: [], declarations: false });
  });

  it('repeats the steps of a pool that have work left', () => {
    expect(decide([createHost({ state: 'missing' })])).toMatchObject({ prepare: 'true', poolSteps: 'false' });
    expect(decide([{ ...COMPARED, isPoolUnfinished: true }])).toMatchObject({
      prepare: 'true',
      poolSteps: 'true',
    });
  });

  it('is limited in length, and has no control characters', () => {
    const drift = Array.from({ length: 99 }, (_, index) => `queue \u001B[2J${index} is missing`);
    const lines = decide([createHost({ drift })]).differences.split('\n');
    expect([lines.length, lines[0], lines.at(-1)]).toEqual([31, '  queue ?[2J0 is missing', '  and more']);
  });
});

describe('what a plan says of a confirmed empty start', () => {
  it.each<[string, Host]>([
    ['The deploy starts it empty, as you have confirmed', EMPTIED],
    ['the deploy starts the cluster empty, as you have confirmed', { services: [], machine: 'missing' }],
  ])('is "%s"', (line, host) => {
    const { differences, differencesIfConfirmed } = decide([host, host]);
    expect(differences).toMatch(/will not start empty|fails until you confirm/);
    expect(differencesIfConfirmed).toContain(line);
    expect(differencesIfConfirmed).not.toMatch(/will not start empty|fails until you confirm/);
  });
});

describe('what a plan says of a change that the deploy will reject', () => {
  it('is each reason once, and starts no step', () => {
    const changes = [
      { host: 'mq-1', ofGroup: ['too few partitions'], ofService: ['bad setting'] },
      { host: 'mq-2', ofService: ['bad setting'] },
      { host: 'mq-3', problem: 'no answer' },
    ];
    expect(decide([COMPARED, createHost()], true, changes)).toMatchObject({
      rollOut: 'false',
      differences: '',
      rejections: '  too few partitions\n  mq-1, mq-2: bad setting',
      unchecked: '  mq-3: the change was not checked: no answer',
    });
  });

  it('names no host for a reason that all of them give', () => {
    const changes = ['mq-1', 'mq-2'].map((host) => ({ host, ofService: ['bad setting'] }));
    expect(decide([COMPARED, createHost()], true, changes).rejections).toBe('  bad setting');
  });

  it('names the files that it has kept from the hosts once', () => {
    const behind = createHost({ differing: [CONFIGURATION.deliveredTo] });
    expect(decide([behind, behind]).differences).toBe(`  mq-1, ${RESTART}`);
  });

  it('names a kept value that a restart would lose only there', () => {
    const drift = ['kept\tlimit\t2\t1\tlimit: 2\tset 1'];
    const { kept: lost } = parseDrift(drift, { stack: 'prod', cluster: 'mq', host: 'mq-1' });
    const { differences, rejections } = decide([createHost({ drift })], true, [{ host: 'mq-1', lost }]);
    expect(differences).toBe('');
    expect(rejections).toMatch(
      /limit is 2, but the code declares 1\. A restart would revert it.*\n.*limit: 2/,
    );
  });

  it('is short', () => {
    const changes = [{ host: 'mq-1', ofGroup: Array.from({ length: 50 }, (_, index) => `reason ${index}`) }];
    expect(decide([COMPARED], true, changes).rejections.split('\n')).toHaveLength(10);
  });
});
