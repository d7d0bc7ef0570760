import { describeScript, FakeNode, ShellFacts, WAITS } from './shell-table';

const HOME = '/var/lib/rabbitmq';
const DATA = `${HOME}/mnesia/rabbit@a`;

const declare = (hosts: string, store = 'khepri'): ShellFacts => ({
  '/etc/brokers/cluster': `${store}\n${hosts.replace(/./g, 'rabbit@$&\n')}`,
});

function nodeWith(...scripts: string[]): FakeNode {
  return {
    scripts: [
      'declared',
      'peers',
      'generation',
      'deploy-actions',
      'membership',
      'kept-plugins',
      ...scripts,
    ].map((name) => `rabbitmq-${name}`),
    fakes: 'rabbitmq-fakes.sh',
    facts: {
      ...declare('abc'),
      RABBITMQ_NODENAME: 'rabbit@a',
      [`${HOME}/.erlang.cookie`]: '',
      '/dev/tcp/127.0.0.1/4369': '',
      '/etc/rabbitmq/definitions.json': '{}',
      '/opt/brokers/bin/rabbitmq_dismiss': 'dismiss',
      '/opt/brokers/bin/rabbitmq_loader': 'load',
      '/opt/brokers/bin/rabbitmq_minority': '',
      '/run/brokers/started': '',
    },
    watched:
      /set-aside|rabbit@a(?=\/)|(begin|joins|rejoining|generation|recovering|forgotten|flags|cookies|begun-by|rabbitmq\/cluster-id|boot-import.conf|recovery_checkpoint|segment)$/,
  };
}

const METADATA = { [`${DATA}/coordination/rabbit@a/names.dets`]: '' };
const QUEUES = { [`${DATA}/quorum/rabbit@a/names.dets`]: '' };
const DISK = { ...METADATA, ...QUEUES };
const KNOWN = { '/etc/brokers/no-bootstrap': 'the cluster had data' };
const WAITING = { '/run/brokers/waiting': 'has no data' };
const EMPTY_PEERS = { b: 'empty', c: 'empty' };
const PEERS = { b: 'data', c: 'data' };
const ONE_HOLDER = { b: 'data', c: 'empty' };
const RECOVERED = { b: 'data', generation_b: '{ok,<<"7">>}' };
const generation = (own: number): ShellFacts => ({ [`${HOME}/mnesia/generation`]: own });
const FORGET = 'dismiss at b, forget_cluster_node rabbit@a';
const ASKED_TWICE = 'dismiss at b, dismiss at b, +rejoining';

describeScript(nodeWith('admission'), 'rabbitmq-admission', [
  ['a node with data starts alone', { ...DISK, ...KNOWN }, 0, ''],
  ['so does one on Mnesia', { ...QUEUES, [`${DATA}/schema.DAT`]: '' }, 0, ''],
  ['one without metadata waits', QUEUES, WAITS, ''],
  ['one without its quorum queues waits', METADATA, WAITS, ''],
  [
    'data that was set aside does not count',
    { ...QUEUES, [`${HOME}/set-aside/1/schema.DAT`]: '' },
    WAITS,
    '',
  ],
  ['empty nodes bootstrap', EMPTY_PEERS, 0, ''],
  ['not beside a silent node', { b: 'empty' }, WAITS, '', 'for c, which may have the messages\n'],
  ['advice follows later', { ...KNOWN, rounds: 1 }, WAITS, '', 'begin --without-their-data'],
  ['not if the cluster has existed', { ...EMPTY_PEERS, ...KNOWN }, WAITS, '', 'the cluster had data'],
  ['begin gives up silent nodes', { operator_begins: 1 }, 0, '+begin'],
  ['begin gives up a lost cluster', { ...EMPTY_PEERS, ...KNOWN, operator_begins: 1 }, 0, '+begin'],
  [
    'begin never gives up a node with data',
    { b: 'booting', operator_begins: 1 },
    WAITS,
    '+begin, +rejoining',
  ],
  ['begin does not outlast a restart', { '/run/brokers/begin': '' }, WAITS, '-begin'],
  ['a new node joins', { ...PEERS, dismissal: 'new' }, 0, 'dismiss at b, +joins'],
  ['a previous member is forgotten first', PEERS, 0, `${FORGET}, +joins, +rejoining`],
  [
    'it gets its replicas once it is healthy',
    { ...DISK, a: 'data', [`${HOME}/rejoining`]: '' },
    0,
    'a: rejoin',
  ],
  ['it waits until it is forgotten', { b: 'data', failing: 'forget' }, WAITS, `${FORGET}, +rejoining`],
  ['it is not forgotten with metadata', { ...PEERS, ...METADATA }, 0, 'dismiss at b, +joins, +rejoining'],
  [
    'nor with classic queues',
    { ...PEERS, [`${DATA}/msg_stores/1`]: '' },
    0,
    'dismiss at b, +joins, +rejoining',
  ],
  ['it waits for a majority', { b: 'data', dismissal: 'no', rounds: 1 }, WAITS, ASKED_TWICE, 'start c'],
  ['or for a recovery', { ...ONE_HOLDER, dismissal: 'Error', rounds: 1 }, WAITS, ASKED_TWICE, 'node recover'],
  [
    'it waits for the generation',
    { b: 'data', dismissal: 'new', generation_b: 'Error' },
    WAITS,
    'dismiss at b',
  ],
  [
    'a node from before a recovery joins empty',
    { ...DISK, ...RECOVERED, dismissal: 'new' },
    0,
    'dismiss at b, -rabbit@a, +generation, +joins, +rejoining, +set-aside',
  ],
  ['a new single node starts', declare('a'), 0, ''],
  ['a single node starts with its data', { ...declare('a'), ...KNOWN, ...METADATA }, 0, ''],
  ['a single node that has lost it waits', { ...declare('a'), ...KNOWN }, WAITS, ''],
  ['one of two nodes waits for the other', declare('ab'), WAITS, ''],
]);

describeScript(nodeWith(), 'rabbitmq-generation check', [
  ['older data is set aside', { ...DISK, ...RECOVERED }, 0, '-rabbit@a, +set-aside'],
  ['data of the same generation stays', { ...DISK, ...RECOVERED, ...generation(7) }, 0, ''],
  ['newer data stays', { ...DISK, ...RECOVERED, ...generation(8) }, 0, ''],
  ['data stays if the query fails', { ...DISK, b: 'data', generation_b: 'Error <"7' }, 0, ''],
  ['an empty node has nothing to set aside', RECOVERED, 0, ''],
]);

describeScript(nodeWith(), 'rabbitmq-generation is-outdated rabbit@b', [
  ['beside a recovered node', { ...DISK, ...RECOVERED }, 0, ''],
  ['not beside another one', { ...DISK, ...PEERS }, 1, ''],
]);

describeScript(nodeWith(), 'rabbitmq-generation adopt rabbit@b', [
  ['newer data never joins an older cluster', { ...DISK, ...RECOVERED, ...generation(8) }, 1, ''],
  ['an unreadable generation is not adopted', { b: 'data', generation_b: '{error,emfile}' }, 1, ''],
  ['an empty node does', { b: 'data', ...generation(8) }, 0, '-generation, +rejoining'],
]);

describeScript(nodeWith(), 'rabbitmq-generation write-cookies && cat ../../../etc/rabbitmq/cookies', [
  [
    'keeps the other nodes out',
    { RABBITMQ_NODENAME: 'rabbit@n-1' },
    0,
    '+cookies',
    "set_cookie('rabbit@n-2'",
  ],
]);

const FLAGS = `${DATA}-feature_flags`;
const UPGRADE = { REQUIRED_FLAG: 'needed', DECLARED_VERSION: '4.3', [FLAGS]: '[old].' };
const NO_IMPORT = 'start, +boot-import.conf';
const NEW_VERSION = 'start, +begun-by, +boot-import.conf';
const SHOVEL = { '/etc/rabbitmq/definitions.json': '"component": "shovel"' };
const BALANCED = { '/etc/rabbitmq/definitions.json': '"x-queue-leader-locator": "balanced"' };
const createMember = (membership: string): ShellFacts => ({
  [`${HOME}/mnesia/node/quorum/node/Q/config`]: `membership => ${membership}`,
  [`${HOME}/mnesia/node/quorum/node/Q/1.segment`]: '',
  [`${HOME}/mnesia/node/quorum/node/Q/recovery_checkpoint/1`]: '',
});
const booting = nodeWith('entrypoint', 'boot-import');

describeScript(
  { ...booting, facts: { ...booting.facts, '/etc/rabbitmq/conf.d/own.conf': '' } },
  'rabbitmq-entrypoint',
  [
    ['a member keeps its data', DISK, 0, 'start'],
    [
      'a node that has left deletes it',
      { ...DISK, [`${HOME}/forgotten`]: '' },
      0,
      'start, -forgotten, -rabbit@a',
    ],
    [
      'a queue member that joined later replays its log',
      createMember('promotable'),
      0,
      'start, -recovery_checkpoint',
    ],
    ['an initial member keeps its checkpoint', createMember('voter'), 0, 'start'],
    ['nothing starts without admission', { admission: 1 }, 1, ''],
    ['an upgrade that would damage the data fails', UPGRADE, 1, '', 'missing feature flag needed'],
    ['one with the feature flag starts', { ...UPGRADE, [FLAGS]: '[needed].' }, 0, NEW_VERSION],
    ['the version that created the data starts', { ...UPGRADE, [`${HOME}/begun-by`]: '4.3' }, 0, NO_IMPORT],
    ['an empty file of feature flags is deleted', { [FLAGS]: '' }, 0, 'start, -flags'],
    ['a node with messages then imports nothing', { [`${DATA}/msg_stores/vhosts`]: '' }, 0, NO_IMPORT],
    ['a node that joins imports nothing', { '/run/brokers/joins': '' }, 0, NO_IMPORT],
    ['nor does RabbitMQ 3 with a shovel', { ...SHOVEL, DECLARED_VERSION: '3.13' }, 0, NEW_VERSION],
    ['nor does a cluster with a balanced queue', BALANCED, 0, NO_IMPORT],
    [
      'or with that setting',
      { '/etc/rabbitmq/conf.d/a.conf': 'queue_leader_locator = balanced' },
      0,
      NO_IMPORT,
    ],
    ['a single node with such a queue imports it', { ...BALANCED, ...declare('a') }, 0, 'start'],
    [
      'an empty disk gets the cluster id',
      { '/etc/brokers/cluster-id': 'id' },
      0,
      'start, +rabbitmq/cluster-id',
    ],
    ['a recovered node keeps older nodes out', generation(7), 0, 'start, +cookies'],
    ['a RAM node never starts alone', { ...declare('abc', 'mnesia rabbit@a'), a: 'data' }, WAITS, ''],
    ['it starts beside another node', { ...declare('abc', 'mnesia rabbit@a'), c: 'data' }, 0, 'start'],
  ],
);

describeScript(nodeWith('node'), 'rabbitmq-node begin', [
  ['needs its flag', {}, 1, '', 'add --without-their-data'],
  ['takes no other flag', { args: '--force' }, 1, ''],
  ['permits a bootstrap with it', { args: '--without-their-data' }, 0, '+begin'],
]);

describeScript(nodeWith('node'), 'rabbitmq-node may-stop', [
  ['the broker agrees', {}, 0, 'may_stop, before_stop change'],
  ['the broker objects', { may_stop: 'behind\n75' }, 75, 'may_stop, before_stop change', 'behind'],
  ['a broker that hangs may not stop', { may_stop: 'Error: no answer' }, 69, 'may_stop'],
  ['one that is not running may', { may_stop: 'Error: not running at all' }, 0, 'may_stop'],
  [
    'one that could not rejoin may not',
    { may_stop: 'Error', has_expired: 1 },
    1,
    'may_stop',
    'renew it first',
  ],
]);

const DRAINED = { why_closed: 'drained\n0' };
const UNAPPLIED = '/run/brokers/unapplied';

describeScript(nodeWith('node'), 'rabbitmq-node ready --wait 600', [
  ['checks for alarms', { ...PEERS, a: 'data' }, 0, 'ready'],
  ['unless they are ignored', { ...PEERS, a: 'data', IGNORE_ALARMS: 1 }, 0, 'ready_despite_alarms'],
  ['waits for a boot', PEERS, WAITS, 'why_closed a'],
  ['not for a drain by hand', DRAINED, 77, 'why_closed a', 'cause: drained\n'],
  ['even if a file awaits a restart', { ...DRAINED, [UNAPPLIED]: 'restart /etc/a\n' }, 77, 'why_closed a'],
  ['an interrupted roll-out resumes', { ...DRAINED, [UNAPPLIED]: 'restart rabbitmq\n' }, 1, 'why_closed a'],
  ['passes beside a drained node', { ...DRAINED, a: 'data', b: 'data' }, 0, 'why_closed c, ready'],
  ['waits for one that boots', { a: 'data', b: 'data' }, WAITS, 'why_closed c'],
  ['or does not answer', { a: 'data', b: 'data', why_closed: 'Error' }, WAITS, 'why_closed c'],
  ['names an expiry', { has_expired: 1, args: '--explain' }, 1, '', 'cause: certificate-expired\n'],
]);

describeScript(nodeWith('node'), 'rabbitmq-node reload', [
  [
    'leaves the files to a broker that has yet to start',
    { reload: 'Error: not running at all' },
    0,
    'reload',
  ],
]);

describeScript(nodeWith('node', 'redact'), 'rabbitmq-node declare', [
  ['hides the password in an error', { declare: 'bad amqp://app:secret@b\n1' }, 1, 'declare', 'app:***@b'],
]);

const upgrading = nodeWith('upgrade-check');

describeScript(
  { ...upgrading, facts: { ...upgrading.facts, '/opt/brokers/bin/rabbitmq-release': 'release=4.2.0' } },
  'rabbitmq-upgrade-check 4.3 else:khepri',
  [
    ['passes with what the broker reports', { finding: 'a difference' }, 0, '', 'a difference'],
    ['fails for an obstacle', { finding: 'an obstacle', upgrade_status: 1 }, 1, '', 'to 4.3: an obstacle'],
    ['fails without an answer', { upgrade_status: 69 }, 1, '', 'cannot be checked'],
  ],
);

describeScript(nodeWith('node'), 'rabbitmq-node lost-by-restart', [
  ['a stopped broker loses nothing', { lost_by_restart: 'Error: not running at all' }, 0, 'lost_by_restart '],
  ['one that hangs may', { lost_by_restart: 'Error: no answer' }, 69, 'lost_by_restart '],
]);

describeScript(nodeWith('node'), 'rabbitmq-node drain', [
  ['first makes the other members vote', {}, 0, 'voters, pin_defaults, drain'],
]);

describeScript(nodeWith('node'), 'rabbitmq-node prepare-leave c', [
  ['forgets no node', {}, 0, 'voters, prepare_leave c'],
]);

describeScript(nodeWith('node'), 'rabbitmq-node leave c', [
  ['a prepared node is forgotten', {}, 0, 'leave c, forget_cluster_node rabbit@c, mark_forgotten c'],
  [
    'also after a long copy',
    { advances_once: 1 },
    0,
    'leave later, leave c, forget_cluster_node rabbit@c, mark_forgotten c',
  ],
  ['a node with messages is not', { leave: 'holds messages\n3' }, 3, 'leave c', 'holds messages'],
  ['nor one whose check fails', { leave: 'Error: timeout' }, 69, 'leave c'],
  ['nor one that has left', { leave: 'no member\n0' }, 0, 'leave c', 'no member'],
  [
    'the data of a member is not marked for deletion',
    { failing: 'forget' },
    1,
    'leave c, forget_cluster_node rabbit@c',
  ],
  ['one node leaves at a time', { locked: 1 }, 3, ''],
]);

describeScript(nodeWith('node'), 'rabbitmq-node joined', [
  [
    'tries again while new members copy',
    { joined: 'Error: no answer', copied: '5 9', rounds: 3 },
    69,
    'voters, declare, list_undeclared running, prune, release_undeclared, joined, count, joined',
  ],
  [
    'not if they have stalled',
    { joined: 'Error: no answer', copied: '5 5', rounds: 3 },
    69,
    'voters, declare, list_undeclared running, prune, release_undeclared, joined, count',
  ],
  [
    'forgets an undeclared member',
    { release_undeclared: 'd\n0' },
    0,
    'voters, declare, list_undeclared running, prune, release_undeclared, forget_cluster_node rabbit@d, joined, safe_policies everywhere',
  ],
  [
    'not before its queues have moved',
    { release_undeclared: 'd\n1' },
    1,
    'voters, declare, list_undeclared running, prune, release_undeclared',
  ],
]);

const REJOINING = { a: 'data', b: 'data', [`${HOME}/rejoining`]: '' };
const GROWS = 'members grow rabbit@a, streams rabbit@a rabbit@b';

describeScript(nodeWith('node'), 'rabbitmq-node rejoin', [
  ['adds replicas on the healthy nodes', REJOINING, 0, `${GROWS}, restore, -rejoining`],
  ['is unfinished while one is missing', { ...REJOINING, streams: 'missing\n1' }, 1, GROWS],
]);

const continuesOn = (host: string, empty = 'a'): string =>
  `${host}: survivor metadata ${empty}, ${host}: survivor queues ${empty}`;

describeScript(nodeWith('recover'), 'rabbitmq-recover', [
  ['does nothing on a node with data', ONE_HOLDER, 0, '', 'nothing to recover'],
  ['overlooks no silent node', { ...WAITING, b: 'data' }, 1, '', 'c may have messages'],
  ['needs a node with data', { ...WAITING, ...EMPTY_PEERS }, 1, '', 'no node has data'],
  ['continues without all empty nodes', { ...WAITING, ...ONE_HOLDER }, 0, continuesOn('b', 'a c')],
  ['chooses the node that ran last', { ...WAITING, ...PEERS, company_c: 1 }, 0, continuesOn('c')],
  ['chooses none if the first query fails', { ...WAITING, ...PEERS, company_b: 'Error' }, 1, '', 'b did not'],
  ['or the last', { ...WAITING, ...PEERS, company_c: 'Error' }, 1, '', 'c did not'],
  [
    'shrinks no queue of an unhealthy node',
    { ...WAITING, b: 'booting', c: 'empty' },
    WAITS,
    'b: survivor metadata a c',
  ],
]);

const UNFINISHED = { [`${HOME}/mnesia/recovering`]: '' };
const NEEDED = { '/run/brokers/cause': 'needs-recovery' };

// Records the first line, which names the proposed step.
describeScript(nodeWith('recovery'), 'rabbitmq-recovery plan >plan && head -n 1 plan >>../../../run/calls', [
  ['a single node has no step', { ...declare('a'), ...WAITING }, 0, ''],
  ['an empty majority is left out', { ...WAITING, ...ONE_HOLDER }, 0, 'without-empty'],
  ['so is an empty half', { ...WAITING, ...declare('ab'), b: 'data' }, 0, 'without-empty'],
  [
    'only the first empty node proposes that',
    { ...WAITING, RABBITMQ_NODENAME: 'rabbit@c', a: 'empty', b: 'data' },
    0,
    'empty',
  ],
  ['not beside a silent node', { ...WAITING, b: 'data' }, 0, 'empty'],
  ['not without data', { ...WAITING, ...EMPTY_PEERS }, 0, 'empty'],
  ['not if a majority has data', { ...WAITING, ...PEERS }, 0, 'empty'],
  ['unless it cannot admit the node', { ...WAITING, ...PEERS, ...NEEDED }, 0, 'without-empty'],
  ['the last node continues alone', {}, 0, 'alone'],
  ['so does one of two', declare('ab'), 0, 'alone'],
  ['not if all nodes answer', EMPTY_PEERS, 0, ''],
  ['not with a majority of the declared nodes', { b: 'data' }, 0, ''],
  ['not with a majority of the members', { has_majority: 'true' }, 0, ''],
  ['not if that is unknown', { has_majority: 'Error' }, 69, ''],
  ['not beside another node with data', { ...declare('abcde'), b: 'data' }, 1, '', 'still reaches b'],
  ['not as a RAM node', declare('abc', 'mnesia rabbit@a'), 1, '', 'is a RAM node'],
  ['an interrupted recovery is proposed again', { ...UNFINISHED, has_majority: 'true' }, 0, 'alone'],
  ['unless another node has joined', { ...UNFINISHED, b: 'data' }, 0, ''],
]);

const ALONE = 'a: alone new-generation, a: alone metadata, a: alone queues, a: rejoin, +cookies';

describeScript(nodeWith('recovery'), 'rabbitmq-recovery alone', [
  ['starts a generation before it shrinks anything', { ...DISK, a: 'data' }, 0, ALONE],
  ['is unfinished until the node is healthy', DISK, WAITS, `${ALONE}, +recovering`],
  [
    'shrinks nothing without a generation',
    { ...DISK, failing: 'a: alone' },
    1,
    'a: alone new-generation, +recovering',
  ],
  ['runs once at a time', { ...DISK, locked: 1 }, 1, ''],
]);
