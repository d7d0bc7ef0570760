import { describeScript, FakeNode, ShellFacts } from './shell-table';

const HOME = '/var/lib/rabbitmq';
const declare = (hosts: string): ShellFacts => ({
  '/etc/brokers/cluster': `khepri\n${hosts.replace(/./g, 'rabbit@$&\n')}`,
});
const NODE: FakeNode = {
  scripts: ['declared', 'peers', 'node', 'deploy-actions', 'membership', 'forgotten', 'restart-cause'].map(
    (name) => `rabbitmq-${name}`,
  ),
  fakes: 'rabbitmq-fakes.sh',
  facts: {
    ...declare('abc'),
    RABBITMQ_NODENAME: 'rabbit@a',
    a: 'data',
    b: 'data',
    c: 'data',
    [`${HOME}/mnesia/rabbit@a/messages`]: '',
    '/opt/brokers/bin/rabbitmq_loader': 'load',
    '/opt/brokers/bin/rabbitmq_minority': '',
    '/run/brokers/leave.lock': '',
  },
  watched: /set-aside|mnesia\/rabbit@a(?=\/)|rejoining$/,
};
const FORGOTTEN = { verdict_b: 'forgotten', verdict_c: 'forgotten' };
const FIVE_NODES = { ...declare('abcde'), ...FORGOTTEN, d: 'data', verdict_d: 'forgotten' };
const STARTED_EMPTY = { '/run/brokers/cause': 'waiting' };

describeScript(NODE, 'rabbitmq-forgotten check', [
  ['a majority has forgotten the node', FORGOTTEN, 0, '-mnesia/rabbit@a, +rejoining, +set-aside'],
  ['three of five have', FIVE_NODES, 0, '-mnesia/rabbit@a, +rejoining, +set-aside'],
  ['a member keeps its data', {}, 0, ''],
  ['one node is no majority', { ...FORGOTTEN, c: '' }, 0, ''],
  ['a node that does not know has no say', { ...FORGOTTEN, verdict_c: 'unknown' }, 0, ''],
  ['nor has one that fails', { ...FORGOTTEN, verdict_c: 'Error' }, 0, ''],
  ['one node disagrees', { ...FIVE_NODES, e: 'data' }, 0, ''],
]);

describeScript(NODE, 'rabbitmq-forgotten stop', [
  ['stops a forgotten node', FORGOTTEN, 0, 'stop'],
  ['not a member', {}, 1, ''],
  ['not one that waits for admission', { ...FORGOTTEN, '/run/brokers/waiting': '' }, 1, ''],
  ['not one that is joining', { ...FORGOTTEN, ...STARTED_EMPTY, boot: 'starting' }, 1, ''],
  ['but one that had joined', { ...FORGOTTEN, ...STARTED_EMPTY }, 0, 'stop'],
]);

describeScript(NODE, 'rabbitmq-restart-cause', [['a forgotten node', FORGOTTEN, 0, '', 'has forgotten']]);

describeScript(NODE, 'rabbitmq-node may-stop', [
  ['looks for lost members', {}, 0, 'may_stop, before_stop change'],
  ['adds none for status', { ONLY_ASKING: 1 }, 0, 'may_stop, before_stop ask'],
  ['waits for a new one', { before_stop: 'added\nnew\n75' }, 75, 'may_stop, before_stop change', 'new'],
  ['keeps its own objection', { may_stop: 'behind\n75' }, 75, 'may_stop, before_stop change', 'behind'],
  ['does not stop if they are unknown', { before_stop: 'Error' }, 69, 'may_stop, before_stop change'],
  ['a forgotten node may stop', { ...FORGOTTEN, may_stop: 'Error' }, 0, 'may_stop'],
]);

describeScript(NODE, 'rabbitmq-node drift', [
  [
    'a forgotten node does not ask its broker',
    FORGOTTEN,
    0,
    '',
    'members\tthe cluster\tthe cluster does not have a',
  ],
]);

const REPAIRS = 'voters, repair, list_missing a b c';

describeScript(NODE, 'rabbitmq-node repair', [
  ['restores the members', {}, 0, `${REPAIRS}, list_undeclared all, prune, grow, restore`],
  ['not while it restores only users', { ONLY_USERS: 'app' }, 0, 'voters, repair app'],
  [
    'lets an undeclared node leave',
    { list_undeclared: 'd\n0' },
    0,
    `${REPAIRS}, list_undeclared all, leave d, forget_cluster_node rabbit@d, mark_forgotten d, prune, grow, restore`,
  ],
  [
    'not if it holds messages',
    { list_undeclared: 'd\n0', leave: 'holds\n3' },
    3,
    `${REPAIRS}, list_undeclared all, leave d`,
  ],
]);

const MISSES_C = { sees: 'sees 2 of 3 nodes, not rabbit@c' };
const WITHOUT_C = 'ready, ready c, declared';
const OUTSIDE = { members: '[rabbit@a,rabbit@b]' };

describeScript(NODE, 'rabbitmq-node ready --explain', [
  ['passes beside a node that boots', { ...MISSES_C, c: 'booting', running_c: 'false' }, 0, WITHOUT_C],
  ['beside one that waits for admission', { ...MISSES_C, c: 'empty' }, 0, WITHOUT_C],
  ['beside one that was forgotten', { ...MISSES_C, ...OUTSIDE }, 0, WITHOUT_C],
  ['not without most declared nodes', { ...MISSES_C, members: '[rabbit@a]' }, 1, 'ready, ready'],
  ['a member that runs is cut off', MISSES_C, 1, 'ready, ready', 'cause: network\n'],
  ['so is one that does not answer', { ...MISSES_C, c: '' }, 1, 'ready, ready', 'cause: network\n'],
  [
    'or rejects connections for long',
    { ...MISSES_C, c: '', port_status: 1, rounds: 1 },
    1,
    'ready, ready',
    'cause: network\n',
  ],
  [
    'one that never joined is awaited',
    { ...MISSES_C, ...OUTSIDE, c: '' },
    1,
    'ready, ready',
    'cause: waiting\n',
  ],
  [
    'this node boots',
    { ...MISSES_C, own_state: 'starting' },
    1,
    'ready',
    'cause: starting\nis still starting',
  ],
  ['it was forgotten', FORGOTTEN, 1, '', 'cause: forgotten\n'],
]);

describeScript(NODE, 'rabbitmq-node ready', [
  [
    'a deploy restarts a node that was forgotten after stop_app',
    { ...FORGOTTEN, a: '', why_closed: 'app-stopped\n0' },
    1,
    'why_closed a',
  ],
]);
