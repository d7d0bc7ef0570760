import { RabbitMqCluster } from '../../../lib';
import { discardCommand } from '../../../lib/command/discard/discard';
import { assertNoneUsable, whyMayHoldData } from '../../../lib/command/discard/discard-checks';
import { StateResource } from '../../../lib/core/terraform/cli/state-file';
import { PLATFORMS } from '../../core/terraform/platforms';
import { Outcome, Scene, StubProject } from '../stub-project';

function resource(type: string, value?: object): StateResource {
  return { mode: 'managed', type, name: 'x', instances: [{ attributes: { input: { value } } }] };
}

const found = (foundMachines: number): StateResource => resource('terraform_data', { foundMachines });
const SERVED = resource('terraform_data', { hasServed: true });
const DISK = resource('alicloud_ecs_disk');
const ONE = { platforms: 1, hasOtherGroups: false };

it.each<[string, readonly StateResource[], Partial<typeof ONE>, boolean]>([
  ['has only a network', [resource('alicloud_vpc')], {}, false],
  ['has bought its first disks', [found(0), DISK], {}, false],
  ['has served', [found(0), DISK, SERVED], {}, true],
  ['is of an earlier release', [DISK], {}, true],
  ['is of an earlier release, whose upgrade has failed', [found(3), DISK], {}, true],
  ['has a platform without a marker beside a new one', [found(0), DISK], { platforms: 2 }, true],
  ['has hosts on other platforms', [found(0)], { hasOtherGroups: true }, true],
])('a stack that %s', (_, resources, declared, mayHoldData) => {
  expect(whyMayHoldData(resources, { ...ONE, ...declared }) !== undefined).toBe(mayHoldData);
});

it('keeps a cluster of which a majority runs, although its first deploy has failed', () => {
  const down = { name: 'carts', state: 'out of service', hosts: [] } as const;
  expect(() => {
    assertNoneUsable({ groups: [down, { name: 'orders', state: 'degraded', hosts: [] }], failures: [] });
  }).toThrow(/can already use orders, .* add --delete-data/);
  expect(() => {
    assertNoneUsable({ groups: [down], failures: [] });
  }).not.toThrow();
});

it('keeps a stack in which a cluster cannot be checked', () => {
  expect(() => {
    assertNoneUsable({ groups: [], failures: ['orders: the request timed out'] });
  }).toThrow(/Cannot check .*\n {2}orders: the request timed out\n.* add --delete-data/);
});

it('keeps a cluster with healthy hosts whose write check has failed', () => {
  const hosts = [{ host: 'orders-1', service: 'server', differing: [] }];
  expect(() => {
    assertNoneUsable({ groups: [{ name: 'orders', state: 'out of service', hosts }], failures: [] });
  }).toThrow('orders: its write check has failed');
});

it('keeps a stack whose state has a cluster that is no longer in the code', () => {
  const rollOut = { ...resource('terraform_data'), name: 'docker_cache_roll-out_0A1B2C3D' };
  expect(whyMayHoldData([found(0)], ONE, [rollOut])).toContain('no longer in the code');
  expect(whyMayHoldData([found(0)], ONE, [DISK])).toBeUndefined();
});

describe('the command', () => {
  const project = new StubProject(
    (stack) => new RabbitMqCluster(stack, 'mq', { platform: PLATFORMS.ECS(stack, 'ecs') }),
  );
  const report = (state: string) => ({ status: { name: 'mq', state, hosts: [] } });
  const UNTOUCHED = { operations: [], applied: [], isStateWritten: false };
  const DESTROYED = {
    error: '',
    operations: [{ command: 'unprotect', resources: [1, 2, 3].map(() => ({ type: 'alicloud_instance' })) }],
    applied: [['-destroy']],
  };

  /** Runs it on a first deploy that has created all machines. The scene's `state` has further resources. */
  function discard(
    line: string,
    { answers, state: others = [], ...scene }: Scene = {},
    hasServed = false,
  ): Promise<Outcome> {
    const has = (each: StateResource, key: string): boolean =>
      key in Object(each.instances[0]?.attributes.input?.value);
    const state = project
      .createState()
      .filter((each) => hasServed || !has(each, 'hasServed'))
      .map((each) => (has(each, 'foundMachines') ? { ...found(0), name: each.name } : each));
    const all = { instances: [], unreachable: [], ...report('out of service'), ...answers };
    return project.run(discardCommand(), line, { state: [...state, ...others], answers: all, ...scene });
  }

  it.each([
    ['is healthy', report('healthy'), 'can already use mq'],
    ['is degraded', report('degraded'), 'can already use mq'],
    ['has an unreachable machine', { unreachable: ['mq-1 is stopped'] }, 'mq-1 is stopped'],
    ['has machines that cannot be listed', { unreachable: new Error('denied') }, 'denied'],
    ['does not report its status', { status: new Error('timed out') }, 'timed out'],
  ])('destroys a cluster that %s only with --delete-data', async (_, answers, reason) => {
    const outcome = await discard('--yes', { answers });
    expect(outcome.error).toContain(reason);
    expect(outcome).toMatchObject(UNTOUCHED);
    expect(await discard('--yes --delete-data', { answers })).toMatchObject(DESTROYED);
  });

  it.each([
    ['--yes', {}, DESTROYED],
    ['', { typed: 'shop' }, DESTROYED],
    ['', { typed: 'yes' }, UNTOUCHED],
    ['--delete-data', {}, UNTOUCHED],
  ])('destroys an unusable cluster only if confirmed: %j, %j', async (line, scene, expected) => {
    expect(await discard(line, scene)).toMatchObject(expected);
  });

  it('plans without the protection of the machines and disks', async () => {
    const { applied, protectedInPlan } = await discard('--yes');
    expect(applied).toHaveLength(1);
    expect(protectedInPlan.join()).not.toContain('alicloud_');
  });

  it("destroys nothing while one of the user's resources depends on a machine", async () => {
    const machine = project.createState().find(({ type }) => type === 'alicloud_instance');
    const instances = [{ attributes: { instance_id: machine?.name } as never }];
    const outcome = await discard('--yes', {
      state: [{ ...resource('alicloud_eip_association'), instances }],
    });
    expect(outcome.error).toContain('alicloud_eip_association.x depends on the machines');
    expect(outcome).toMatchObject(UNTOUCHED);
  });

  it('keeps a cluster that a deploy has completed, even with --delete-data', async () => {
    const outcome = await discard('--yes --delete-data', {}, true);
    expect(outcome.error).toContain('a deploy has brought one of its clusters up');
    expect(outcome).toMatchObject(UNTOUCHED);
  });

  it.each<[string, Scene]>([
    ['Cannot turn off deletion protection', { failing: 'unprotect' }],
    [
      'would also destroy own.database',
      { changes: [{ address: 'own.database', mode: 'managed', change: { actions: ['delete'] } }] },
    ],
  ])('applies nothing after the error %j', async (reason, scene) => {
    const { error, applied } = await discard('--yes', scene);
    expect(error).toContain(reason);
    expect(applied).toEqual([]);
  });
});
