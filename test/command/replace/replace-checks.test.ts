import { RabbitMqCluster } from '../../../lib';
import { AlibabaCloudProvider } from '../../../lib/alicloud';
import { replaceCommand } from '../../../lib/command/replace/replace';
import {
  describeInterruption,
  findObjections,
  MachineFacts,
  ReplacedHost,
} from '../../../lib/command/replace/replace-checks';
import { addressOf } from '../../../lib/core/terraform/cli/state-file';
import { platformIn } from '../../alicloud/ecs-fixture';
import { PLATFORMS } from '../../core/terraform/platforms';
import { Outcome, Scene, StubProject } from '../stub-project';

const STATES = {
  healthy: { configuration: 'c', mayStop: true },
  needed: { configuration: 'c', mayStop: false, neededFor: 'a replica is behind' },
  broken: { configuration: 'c', problem: 'disk alarm' },
  unasked: { configuration: 'c' },
  denied: { problem: 'no key', isUnknown: true as const },
  down: { problem: 'is stopped' },
};
type State = keyof typeof STATES;
const KEEPS: MachineFacts = { mayServeUnseen: false, losesData: false };
const LOSES = { ...KEEPS, losesData: true };
const HANGS = { ...KEEPS, mayServeUnseen: true };

/** The first host is the replaced one. */
function hostIn(states: readonly State[], singleReplicas: ReplacedHost['singleReplicas'] = []): ReplacedHost {
  const statuses = states.map((state, index) => ({
    host: `mq-${index + 1}`,
    service: 'server',
    differing: [],
    ...STATES[state],
  }));
  const services = [{ data: { path: '/data', replicaSet: 'server' } }];
  return {
    host: 'mq-1',
    group: { name: 'mq', hosts: statuses.map(({ host: name }) => ({ name, services })) },
    statuses,
    singleReplicas,
  };
}

it.each<[State[], MachineFacts, RegExp]>([
  [['healthy', 'healthy', 'healthy'], LOSES, /^$/],
  [['healthy', 'down', 'healthy'], KEEPS, /^mq-2 is not healthy: is stopped$/],
  [['healthy', 'broken', 'healthy'], KEEPS, /^mq-2 is not healthy/],
  [['needed', 'healthy', 'healthy'], KEEPS, /^mq-1 must not stop: a replica is behind$/],
  [['broken', 'broken', 'broken'], KEEPS, /^$/],
  [['broken', 'down', 'down'], KEEPS, /^mq-2 is not healthy.*mq-3/],
  [['down', 'needed', 'needed'], HANGS, /^$/],
  [['down', 'down', 'broken'], KEEPS, /^$/],
  [['down', 'down', 'healthy'], HANGS, /first stop it in the ECS console/],
  [['down', 'down', 'broken'], LOSES, /^mq-2 is not healthy/],
  [['unasked', 'healthy', 'healthy'], KEEPS, /^$/],
  [['unasked', 'healthy', 'healthy'], LOSES, /unknown whether mq-1 may stop/],
  [['denied', 'healthy', 'healthy'], LOSES, /^The state of mq-1 is unknown/],
  [['denied', 'healthy', 'healthy'], { ...LOSES, isGone: true }, /^$/],
  [['denied', 'denied', 'healthy'], { ...LOSES, isGone: true }, /^The state of mq-2 is unknown/],
  [['healthy'], KEEPS, /^$/],
  [['healthy'], LOSES, /data without a replica/],
])('hosts that are %j, with %j: %s', (states, facts, expected) => {
  expect(findObjections(hostIn(states), facts).join()).toMatch(expected);
});

it('announces a queue without a replica, and does not delete it', () => {
  const host = hostIn(['healthy', 'healthy', 'healthy'], ['jobs is unavailable']);
  expect(findObjections(host, KEEPS)).toEqual([]);
  expect(describeInterruption(host)).toContain('jobs is unavailable');
  expect(findObjections(host, LOSES)).toContain('jobs is unavailable');
});

it('announces a failed query for single replicas, and deletes no disk after it', () => {
  const host = hostIn(['down', 'healthy', 'healthy'], { failure: 'timed out' });
  const line = 'It is unknown whether mq-1 has data without a replica on another host: timed out';
  expect(findObjections(host, KEEPS)).toEqual([]);
  expect(describeInterruption(host)).toContain(line);
  expect(findObjections(host, LOSES)).toEqual([line]);
});

it('announces the outage of a group with one host', () => {
  expect(describeInterruption(hostIn(['healthy']))).toEqual([
    'mq has only one host, and is DOWN until mq-1 is back.',
  ]);
});

describe('the command', () => {
  const onEcs = (props: object): StubProject =>
    new StubProject((stack) => {
      new AlibabaCloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
      new RabbitMqCluster(stack, 'mq', { platform: platformIn(stack, props) });
    });
  const onPlatform = (name: keyof typeof PLATFORMS): StubProject =>
    new StubProject(
      (stack) => new RabbitMqCluster(stack, 'mq', { platform: PLATFORMS[name](stack, 'site') }),
    );
  const projects = {
    ECS: onEcs({}),
    'unprotected ECS': onEcs({ deletionProtection: false }),
    Docker: onPlatform('Docker'),
    SSH: onPlatform('SSH'),
  };
  const answers = {
    status: { hosts: hostIn(['healthy', 'healthy', 'healthy']).statuses },
    'single-replicas': [],
  };
  const ONLY_COPY = { answers: { ...answers, 'single-replicas': ['jobs is only here'] } };
  const PENDING = {
    changes: [{ address: 'own.database', mode: 'managed', change: { actions: ['delete'] } }],
  };
  const [MACHINE, DISK] = ['alicloud_instance.ecs_mq_mq-2_', 'alicloud_ecs_disk.ecs_mq_mq-2-data_'];

  it.each<[keyof typeof projects, string, Scene, string[]]>([
    ['ECS', '--yes', ONLY_COPY, [MACHINE]],
    ['ECS', '', { typed: 'mq-2' }, [MACHINE]],
    ['ECS', '--yes --with-changes', PENDING, [MACHINE]],
    ['unprotected ECS', '--yes', {}, [MACHINE]],
    ['unprotected ECS', '--yes --delete-data', {}, [MACHINE, DISK]],
    ['Docker', '--yes', ONLY_COPY, ['terraform_data.site_mq_roll-out_']],
  ])('on %s with %j replaces only what it should', async (platform, flags, scene, replaced) => {
    expect(
      await projects[platform].run(replaceCommand(), `mq-2 ${flags}`, { answers, ...scene }),
    ).toMatchObject({
      error: '',
      applied: [replaced.map((each): unknown => expect.stringContaining(`-replace=${each}`))],
    });
  });

  it.each<[keyof typeof projects, string, RegExp, Scene]>([
    ['ECS', '--yes --delete-data', /data disk of mq-2 is protected/, {}],
    ['ECS', '--yes', /other pending changes/, PENDING],
    ['ECS', '--yes', /^Nothing was changed/, { failing: 'check-replacement' }],
    ['unprotected ECS', '--delete-data', /Add --yes/, {}],
    ['unprotected ECS', '--yes --delete-data --dry-run', /^$/, {}],
    ['unprotected ECS', '--yes --delete-data', /data without a replica/, ONLY_COPY],
    ['Docker', '--yes --dry-run', /^$/, {}],
    ['Docker', '--yes --delete-data', /is not on ECS/, {}],
    ['SSH', '--yes', /data without a replica/, ONLY_COPY],
  ])('on %s with %j replaces nothing: %s', async (platform, flags, reason, scene) => {
    const { error, applied } = await projects[platform].run(replaceCommand(), `mq-2 ${flags}`, {
      answers,
      ...scene,
    });
    expect(error).toMatch(reason);
    expect(applied).toEqual([]);
  });

  it('leads to the replacement of a server that rejects the login', async () => {
    const status = { hosts: hostIn(['healthy', 'denied', 'healthy']).statuses };
    const run = (): Promise<Outcome> =>
      projects.SSH.run(replaceCommand(), 'mq-2', { answers: { ...answers, status } });
    const [, entry] = /set BROKERS_WITHOUT=(\S+Z)/.exec((await run()).error) ?? [];
    vi.stubEnv('BROKERS_WITHOUT', entry);
    const { error } = await run().finally(() => vi.unstubAllEnvs());
    expect(error).toContain('3. Run: npx cdktf deploy');
  });

  /** Replaces a protected machine that has `status` in the cloud, while it and a peer do not answer. */
  function replaceSilent(status: string): Promise<Outcome> {
    const address = projects.ECS.createState()
      .map(addressOf)
      .find((each) => each.startsWith(MACHINE));
    const before = { id: 'i-2', status, deletion_protection: true };
    return projects.ECS.run(replaceCommand(), 'mq-2 --yes', {
      answers: { ...answers, status: { hosts: hostIn(['down', 'down', 'healthy']).statuses } },
      changes: [{ address, mode: 'managed', change: { actions: ['no-op'], before } }],
    });
  }

  it('keeps a running machine that may be part of the majority', async () => {
    const { error, applied } = await replaceSilent('Running');
    expect(error).toContain('mq-2 may still serve clients');
    expect(applied).toEqual([]);
  });

  it('turns off the protection of a stopped machine, but not that of its disk', async () => {
    const { operations, protectedInPlan } = await replaceSilent('Stopped');
    expect(operations.at(-1)).toMatchObject({ command: 'unprotect', resources: [{ id: 'i-2' }] });
    expect(protectedInPlan.join()).toContain(DISK);
    expect(protectedInPlan.join()).not.toContain(MACHINE);
  });
});
