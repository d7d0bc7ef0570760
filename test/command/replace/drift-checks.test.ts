import { Secret, ValkeyReplication } from '../../../lib';
import { repairCommand } from '../../../lib/command/repair';
import { replaceCommand } from '../../../lib/command/replace/replace';
import { rotateCommand } from '../../../lib/command/replace/rotate';
import { addressOf } from '../../../lib/core/terraform/cli/state-file';
import { parseDrift } from '../../../lib/rollout/agent/health/drift-lines';
import { toDriftStatus } from '../../../lib/rollout/agent/health/drift-status';
import { INPUT_VARIABLE, LEAVES_DRIFT_VARIABLE, readInput } from '../../../lib/rollout/agent/input';
import { ONLY_USERS_VARIABLE } from '../../../lib/rollout/agent/only-users';
import { PLATFORMS } from '../../core/terraform/platforms';
import { Outcome, Scene, StubProject } from '../stub-project';

const createProject = (platform: keyof typeof PLATFORMS): StubProject =>
  new StubProject((stack) => {
    const cache = new ValkeyReplication(stack, 'cache', {
      platform: PLATFORMS[platform](stack, 'site'),
      administrator: { name: 'boss' },
    });
    cache.addUser('app', { keys: ['*'] });
    cache.addUser('billing', { keys: ['*'] });
    cache.addUser('leaked', { keys: ['*'], password: Secret.generate(stack, 'own') });
  });
const [docker, ecs] = [createProject('Docker'), createProject('ECS')];
const KEPT = 'kept\tmaxmemory\t2\t1\tmaxmemory: 2\tvalkey-cli config set maxmemory 1';
const LOCKED = 'locked\tleaked\twas deleted';
const MEMBERS = 'members\tthe sentinels\tthe sentinel counts 5 sentinels';
const COMMANDS = { rotate: rotateCommand, replace: replaceCommand, repair: repairCommand };
const ROTATE = 'rotate administrator-password';

interface Situation extends Scene {
  /** What the drift command prints on cache-1. */
  readonly drift?: string;
  readonly differing?: readonly string[];
  readonly isRolledOut?: boolean;
}

function run(line: string, situation: Situation, project = docker): Promise<Outcome> {
  const { drift = '', differing = [], isRolledOut = true, changes = [], answers } = situation;
  const found = parseDrift(drift.split('\n'), { stack: 'shop', cluster: 'cache', host: 'cache-1' });
  const hosts = [{ host: 'cache-1', service: 'server', configuration: 'c', differing }];
  const status = { name: 'cache', hosts, ...toDriftStatus(found) };
  const address = project
    .createState()
    .map(addressOf)
    .find((each) => /_(roll-out|hosts-serve)_[\dA-F]{8}$/.test(each));
  const change = { actions: isRolledOut ? ['delete', 'create'] : ['no-op'] };
  const [name, ...args] = line.split(' ');
  const options = [...args, ...(name === 'repair' ? [] : ['--yes'])].join(' ');
  return project.run(COMMANDS[name as keyof typeof COMMANDS](), options, {
    ...situation,
    changes: [{ address, mode: 'managed', type: 'terraform_data', change }, ...changes],
    answers: { status, 'single-replicas': [], 'lost-by-restart': [], ...answers },
  });
}

const LOST = { drift: KEPT, answers: { 'lost-by-restart': ['a restart loses maxmemory'] } };
const result = { rollOut: 'false', repairs: '{"files":["cache-2/server"]}' };

it.each<[string, Situation, RegExp]>([
  [ROTATE, { drift: 'hz is 5', isRolledOut: false }, /left as it is:\n {2}cache: cache-1: hz is 5/],
  [`${ROTATE} --with-changes`, { drift: 'hz is 5' }, /is reverted.*\n.*hz is 5/],
  [ROTATE, LOST, /left as it is:\n.*maxmemory is 2/],
  [ROTATE, { drift: 'password\tuser boss' }, /rotated/],
  ['rotate user-passwords', { drift: 'password\tuser app' }, /rotated/],
  [ROTATE, { differing: ['scripts'] }, /Warning: .* could not be compared/],
  ['replace cache-1', { drift: 'hz is 5' }, /replaced and healthy/],
  ['replace cache-2', { drift: MEMBERS }, /is reverted.*\n.*counts 5 sentinels/],
  ['replace cache-2', { drift: LOCKED }, /left as it is:\n.*user leaked was deleted/],
  [ROTATE, { drift: LOCKED }, /left as it is:\n.*user leaked was deleted/],
  ['replace cache-2', LOST, /left as it is:\n.*maxmemory is 2/],
])('%s goes ahead with %j', async (line, situation, expected) => {
  const { error, output, applied } = await run(line, situation);
  expect([error, applied.length]).toEqual(['', 1]);
  expect(output).toMatch(expected);
});

it.each<[string, Situation, RegExp]>([
  [ROTATE, { drift: 'hz is 5' }, /hz is 5\n.*add --with-changes/],
  [ROTATE, { drift: 'password\tuser app' }, /user app.*old password will work again/],
  [ROTATE, { differing: ['/etc/valkey.conf'] }, /cache-1: \/etc\/valkey.conf differs/],
  [ROTATE, { dataSources: [{ type: 'external', values: { result } }] }, /cache-2: a file of service server/],
  ['rotate inner-password', LOST, /a restart loses maxmemory/],
  ['replace cache-2', { drift: 'hz is 5' }, /hz is 5/],
  ['replace cache-2', { drift: 'durability\tappendonly\tappendonly is no' }, /appendonly is no/],
  ['rotate cache/user-leaked', { drift: LOCKED, differing: ['/etc/valkey.conf'] }, /valkey.conf differs/],
  [ROTATE, { drift: `${LOCKED}\nhz is 5` }, /hz is 5/],
  ['replace cache-1 --with-changes', LOST, /a restart loses maxmemory/],
])('%s changes nothing with %j', async (line, situation, expected) => {
  const { error, applied } = await run(line, situation);
  expect(error).toMatch(expected);
  expect(applied).toEqual([]);
});

describe('a locked-out user', () => {
  const drift = `${LOCKED}\nhz is 5`;

  it.each([
    ['cache/user-leaked', drift, ['-replace=terraform_data.own'], 'leaked'],
    ['cache/user-app', 'locked\tapp\twas disabled\nhz is 5', [], 'app'],
  ])('is restored by rotate %s, which leaves the other drift', async (secret, found, replaced, users) => {
    const { error, output, applied, variables } = await run(`rotate ${secret}`, { drift: found });
    expect([error, applied]).toEqual(['', [replaced]]);
    expect(variables[ONLY_USERS_VARIABLE]).toBe(users);
    expect(output).toMatch(/left as it is:\n {2}cache: cache-1: hz is 5\n\n/);
  });

  it('is restored together with the other drift by --with-changes', async () => {
    const { output, variables } = await run('rotate cache/user-leaked --with-changes', { drift });
    expect(output).toMatch(/is reverted.*\n.*hz is 5/);
    expect(variables[ONLY_USERS_VARIABLE]).toBeUndefined();
  });

  it('is restored with its old password by repair --user', async () => {
    const { error, operations, variables } = await run('repair --user leaked --cluster cache', { drift });
    expect([error, operations]).toEqual(['', [{ command: 'repair' }]]);
    expect(variables[ONLY_USERS_VARIABLE]).toBe('leaked');
  });

  it.each([
    ['--user app', /no cluster reports app as a locked-out user/],
    ['--user leaked --cluster other', /no users on a cluster with the name other/],
    ['--cluster cache', /--cluster goes with --user/],
  ])('is not restored by repair %s', async (options, expected) => {
    const { error, operations } = await run(`repair ${options}`, { drift });
    expect([error, operations]).toEqual([expect.stringMatching(expected), []]);
  });
});

it('rotate does not revert an instance type from the console', async () => {
  const address = ecs
    .createState()
    .map(addressOf)
    .find((each) => each.startsWith('alicloud_instance.'));
  const change = {
    actions: ['no-op'],
    before: { instance_name: 'cache-1', instance_type: 'ecs.g7.8xlarge' },
  };
  const { error } = await run(ROTATE, { changes: [{ address, type: 'alicloud_instance', change }] }, ecs);
  expect(error).toContain('cache-1: its instance type is ecs.g7.8xlarge');
});

it('only --with-changes lets the state of the hosts start a roll-out', async () => {
  expect((await run(ROTATE, {})).repeatableInPlan).toEqual([expect.stringContaining('preflight')]);
  expect((await run(`${ROTATE} --with-changes`, {})).repeatableInPlan.join()).toContain('roll-out');
});

it('a roll-out of such a command gets no repairs from its plan', () => {
  const variables = { [INPUT_VARIABLE]: '{"repairs":{"declarations":true}}' };
  expect(readInput(variables).repairs).toEqual({ declarations: true });
  expect(readInput({ ...variables, [LEAVES_DRIFT_VARIABLE]: '1' }).repairs).toEqual({});
});
