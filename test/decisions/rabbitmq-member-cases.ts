/** When a RabbitMQ node may stop, leave, rejoin, continue without the others, or hand messages back. */
import { BrokerFacts, ErlangTables, QueueFacts } from './erlang-table';

export const ofType =
  (type: QueueFacts['type']) =>
  (members: string, rest: Partial<QueueFacts> = {}): BrokerFacts => ({ queue: { type, members, ...rest } });
const [classic, quorum, stream] = [ofType('classic'), ofType('quorum'), ofType('stream')];

const B_BEHIND = { offsets: { b: 4 } };
const B_COPIES = { offsets: { b: -9000 }, copiesPerSecond: 1 };
const LIST_CRASHES = { failing: 'list_with_minimum_quorum_for_cli' };
const CRITICAL = { isMetadataCritical: true };
const KHEPRI = { rabbitmq_metadata: 'abc' };
const MNESIA = { store: 'mnesia', mnesia_sup: 'abc' } as const;
const ON_MNESIA = { disabledFlags: ['khepri_db'] };
const MIRRORING = { vhost: '/', name: 'mirror', definition: { 'ha-mode': 'all' } };
const COORDINATOR = { rabbit_stream_coordinator: 'abc' };
const STOPS = 'drain c, stop c';
const RESUMES = 'drain c, suspend, resume, revive c';

export const MEMBER_CASES: ErlangTables = {
  'rabbitmq_may_stop:may_stop': [
    ['the others have everything', quorum('abc', { offsets: { a: 0 } }), 0, ''],
    ['a queue would lose its majority', { ...quorum('abc'), down: 'b' }, 75, '', 'lose its majority'],
    ['half is no majority', { ...stream('abcd'), down: 'b' }, 75, '', 'lose its majority'],
    ['five members can spare two', { ...stream('abcde'), down: 'b' }, 0, ''],
    ['two members can never spare one', quorum('ab'), 0, ''],
    ['another node is getting its replicas back', { ...quorum('ab'), rejoining: 'c' }, 75, '', 'c had lost'],
    ['it does not say', { ...quorum('ab'), hanging: 'c' }, 75, '', 'c does not report'],
    ['it has given them up, and not started yet', { ...quorum('ab'), down: 'c' }, 75, '', 'its majority'],
    ['this node is getting its own back', { ...quorum('bc'), rejoining: 'a' }, 0, ''],
    ['a recovered node is alone', { ...quorum('a'), cluster: 'a', down: 'bc' }, 0, ''],
    ['a queue of other nodes does not count', { ...quorum('bcd'), down: 'bc' }, 0, ''],
    ['this broker is not running', { ...quorum('abc'), down: 'ab' }, 0, ''],
    ['a member is behind', quorum('abc', B_BEHIND), 75, '', 'catches up'],
    ['a stream replica is behind', stream('abc', B_BEHIND), 75, '', 'catches up'],
    ['it catches up in time', stream('abc', { ...B_BEHIND, laterOffsets: {} }), 0, ''],
    ['its snapshot has everything', quorum('abc', { ...B_BEHIND, snapshot: 5 }), 0, ''],
    ['a member does not vote yet', quorum('abc', { joining: 'b' }), 75, ''],
    ['the progress is unknown', { ...quorum('abc'), failing: 'status' }, 75, ''],
    ['the metadata needs this node', { ...CRITICAL, ...KHEPRI }, 75, ''],
    ['its members are unknown', CRITICAL, 75, ''],
    ['it can never spare a member', { ...CRITICAL, rabbitmq_metadata: 'ab' }, 0, ''],
    ['no mirror is in sync', classic('a', { mirrors: 'b' }), 75, '', 'no mirror'],
    ['a queue has no mirrors', classic('a'), 0, ''],
    ["RabbitMQ's check crashes, and all are up", { ...LIST_CRASHES, ...KHEPRI, ...quorum('abc') }, 0, ''],
    ['it crashes, and a node is down', { ...LIST_CRASHES, ...KHEPRI, down: 'b' }, 75, ''],
  ],
  // With `failing: 'format'`, any output fails the row.
  'rabbitmq_ready:why_closed b': [
    ['a drained node', { drained: 'b', suspended: 'b' }, 0, '', 'drained'],
    ['suspended listeners', { suspended: 'b' }, 0, '', 'listeners-suspended'],
    ['a boot after a drain', { drained: 'b', booting: 'b', failing: 'format' }, 0, ''],
    ['a node that stopped after a drain', { drained: 'b', down: 'b', failing: 'format' }, 0, ''],
    ['a node in a minority', { suspended: 'b', minority: 'b', failing: 'format' }, 0, ''],
  ],
  'rabbitmq_ready:why_closed a': [
    ['a stopped application', { down: 'a' }, 0, '', 'app-stopped'],
    ['one that starts again', { down: 'a', booting: 'a', failing: 'format' }, 0, ''],
    ['a shutdown', { down: 'a', exiting: 'a', failing: 'format' }, 0, ''],
    ['a pause in a minority', { down: 'a', minority: 'a', failing: 'format' }, 0, ''],
  ],
  'rabbitmq_upgrade:upgrade 4.0 no_drops': [
    ['no message would be dropped', quorum('abc'), 0, ''],
    ['a queue does not answer', { ...quorum('abc'), hanging: 'a' }, 69, '', 'does not report'],
    ['it has no member here', { ...quorum('bc'), hanging: 'a' }, 0, ''],
    ['its member was stopped by a drain', { ...quorum('abc'), hanging: 'a', drained: 'a' }, 0, ''],
    ['a message is at the new limit', quorum('abc', { redeliveries: 20 }), 1, '', 'would be dropped'],
    ['one below it passes', quorum('abc', { redeliveries: 19 }), 0, ''],
  ],
  'rabbitmq_upgrade:upgrade 4.0 feature_flags,no_khepri,no_mirrors': [
    ['Khepri is the only disabled flag', ON_MNESIA, 0, ''],
    ['another one is disabled', { disabledFlags: ['khepri_db', 'needed'] }, 1, '', 'flag: needed'],
    ['the experimental Khepri is enabled', {}, 1, '', 'move the messages to a new cluster'],
    ['a policy mirrors queues', { ...ON_MNESIA, byHand: { policies: [MIRRORING] } }, 1, '', 'first: mirror'],
  ],
  'rabbitmq_upgrade:upgrade 4.3 khepri,no_transients': [
    ['Khepri has the metadata, and the queue is durable', classic('a'), 0, ''],
    ['Mnesia has it', ON_MNESIA, 1, '', 'migrates the metadata'],
    ['a queue is transient', classic('a', { isDurable: false }), 1, '', 'neither durable nor exclusive'],
    ['it is exclusive too', classic('a', { isDurable: false, owner: 'client' }), 0, ''],
  ],
  'rabbitmq_joined:joined': [
    ['a cluster on Mnesia stays there', { ...MNESIA, disabledFlags: ['khepri_db', 'new'] }, 0, 'enable new'],
    ['unless Khepri is declared', ON_MNESIA, 0, 'enable khepri_db', 'no way back'],
  ],
  'rabbitmq_prepare_leave:prepare_leave c b': [
    ['a node that leaves later gets no member', quorum('c'), 0, 'add a'],
    ['it has a message', classic('b', { messages: 1 }), 3, '', 'b still holds'],
  ],
  'rabbitmq_prepare_leave:prepare_leave c': [
    [
      'a new member is receiving a snapshot',
      quorum('ac', { joining: 'b', snapshotBytesPerSecond: 1 }),
      76,
      'add b',
    ],
    ['its snapshot has stalled', quorum('ac', { joining: 'b', snapshotBytesPerSecond: 0 }), 3, 'add b'],
    ['a quorum queue only grows', quorum('c'), 0, 'add a, add b'],
    ['a stream is awaited', stream('ac', B_COPIES), 76, 'add b'],
    ['a classic queue has a message', classic('c', { messages: 1 }), 3, '', 'still holds'],
    ['a node that is down has nothing to copy', { ...quorum('ac'), down: 'c' }, 0, ''],
    ['nor has one that has left', { ...quorum('a'), cluster: 'ab' }, 0, ''],
  ],
  'rabbitmq_leave:leave c': [
    ['a node that has left', { cluster: 'ab' }, 0, '', 'not a member'],
    ['an empty classic queue', classic('c'), 0, 'drain c, suspend, stop c'],
    ['one with a message', classic('c', { messages: 1 }), 3, '', 'still holds 1 messages'],
    [
      'one on a node that is down',
      { ...classic('c', { messages: 'unknown' }), down: 'c' },
      3,
      '',
      'not report',
    ],
    ['one that does not answer', { ...classic('c'), failing: 'info' }, 3, '', 'not report'],
    ['one on another node', classic('b', { messages: 1 }), 0, STOPS],
    ['a message arrives meanwhile', classic('c', { lateMessages: 1 }), 3, 'drain c, resume, revive c'],
    ['a message is unacknowledged', classic('c', { unacknowledged: 1 }), 3, RESUMES],
    ['the count takes too long', classic('c', { secondsToSuspend: 120 }), 3, RESUMES],
    ['a mirror has the message', classic('c', { lateMessages: 1, syncedMirrors: 'a' }), 0, STOPS],
    [
      'RabbitMQ 4 has no mirrors',
      { ...classic('c', { unacknowledged: 1 }), failing: 'get_sync_slave_pids' },
      3,
      RESUMES,
    ],
    ['an exclusive queue ends with its client', classic('c', { lateMessages: 1, owner: 'client' }), 0, STOPS],
    [
      'a quorum queue grows before it shrinks',
      quorum('c', { messages: 1 }),
      0,
      `add a, add b, remove c, ${STOPS}`,
    ],
    ['its new member has stalled', quorum('ac', { joining: 'b' }), 3, 'add b', 'incomplete'],
    ['its new member is catching up', quorum('ac', { joining: 'b', ...B_COPIES }), 76, 'add b'],
    ['a stream replica is catching up', stream('ac', B_COPIES), 76, 'add b'],
    ['it cannot grow', { ...quorum('ac'), down: 'b' }, 1, '', 'not_running'],
    ['a stream is copied first', stream('ac'), 0, `add b, remove c, ${STOPS}`],
    ['its copy is incomplete', stream('ac', B_BEHIND), 3, 'add b', 'incomplete'],
    [
      'a node that stays gets its members back',
      { ...quorum('abc'), failing: 'stop' },
      3,
      'remove c, drain c, revive c, add c',
    ],
    ['a node that is down is left as it is', { ...quorum('abc'), down: 'c' }, 0, ''],
    ['unless it has the only replica', { ...quorum('c'), down: 'c' }, 3, '', 'only replica'],
    ['a silent stream replica does not count', { ...stream('abc'), hanging: 'b' }, 3, '', 'incomplete'],
    ['no replica reports its offset', { ...stream('abc'), hanging: 'abc' }, 3, '', 'not report its offset'],
  ],
  'rabbitmq_leave:leave c b': [
    ['a node that leaves later has a message', classic('b', { messages: 1 }), 3, '', 'b still holds'],
    ['that node gets no member', quorum('c'), 0, `add a, remove c, ${STOPS}`],
  ],
  'rabbitmq_leave:mark_forgotten c': [
    ['only the node that has left will delete its data', {}, 0, 'write forgotten c, hide c'],
  ],
  'rabbitmq_joined:release_undeclared': [
    ['declared nodes stay', quorum('abc'), 0, ''],
    ['others lose their members', { ...quorum('abcd'), cluster: 'abcd', down: 'd' }, 0, 'remove d', 'd\n'],
  ],
  'rabbitmq_streams:streams rabbit@a rabbit@b rabbit@c': [
    ['a missing replica is added', { ...stream('ab'), ...COORDINATOR }, 0, 'add c'],
    ['not beyond the declared number', stream('a', { size: 1 }), 0, ''],
    ['not beside an empty replica', stream('ab', { offsets: { b: -1 } }), 1, '', 'out_of_sync_replica'],
    ['one that catches up is awaited', stream('ab', B_COPIES), 76, ''],
    ['not while another node adds one', stream('a', { joining: 'b' }), 1, '', 'out_of_sync_replica'],
    [
      'the coordinator grows first',
      { ...stream('ab'), rabbit_stream_coordinator: 'a' },
      0,
      'grow rabbit_stream_coordinator, add c',
    ],
  ],
  'rabbitmq_dismiss:dismiss rabbit@c': [
    ['an unknown node is new', { cluster: 'ab' }, 0, '', 'new'],
    ['an empty node loses its vote', { ...quorum('abc'), down: 'c' }, 0, 'remove c', 'member'],
    ['and its stream replica', { ...stream('abc'), down: 'c' }, 0, 'remove c', 'member'],
    ['not without a majority', { ...quorum('abcd'), down: 'bc' }, 0, '', 'has no majority'],
    ['a queue of two keeps both', { ...quorum('ac'), down: 'c' }, 0, '', 'member'],
  ],
  'rabbitmq_survivor:survivor company': [
    ['counts the nodes that ran last', { down: 'b' }, 0, '', '2\n'],
    ['a node that does not know is the last choice', { failing: 'read_cluster_status' }, 0, '', '99\n'],
  ],
  'rabbitmq_survivor:survivor metadata rabbit@b rabbit@c': [
    [
      'Khepri shrinks to its last member',
      { ...KHEPRI, mnesia_sup: 'a', down: 'abc' },
      0,
      'force rabbitmq_metadata a',
    ],
    ['its members are unknown', { ...KHEPRI, mnesia_sup: 'a', down: 'abc', hanging: 'a' }, 1, ''],
    ['Mnesia stops waiting', { ...MNESIA, down: 'abc' }, 0, 'force_load'],
    ['a running Mnesia is left alone', MNESIA, 0, ''],
  ],
  'rabbitmq_survivor:survivor queues rabbit@b rabbit@c': [
    ['a queue shrinks to its last replica', quorum('bcd'), 0, 'force q d'],
    [
      'so does a stream',
      { ...stream('abc'), ...COORDINATOR },
      0,
      'force rabbit_stream_coordinator a, remove b, remove c',
    ],
    ['a majority is left alone', quorum('abcde'), 0, ''],
    ['so is a queue without replicas', quorum('bc'), 0, ''],
    ['none of several replicas is chosen', quorum('abcd'), 1, '', '2 of 4 replicas'],
  ],
  'rabbitmq_alone:alone has-majority rabbit@b': [
    ['two of three', KHEPRI, 0, '', 'true'],
    ['two of four', { ...MNESIA, cluster: 'abcd' }, 0, '', 'false'],
    ['the members are unknown', {}, 1, '', 'still starting'],
  ],
  'rabbitmq_alone:alone list-losses': [
    ['names a queue and does not delete it', classic('b'), 0, '', '(1): q in vhost /'],
    ['warns if it cannot list them', { down: 'a' }, 0, '', 'such as classic queues'],
  ],
  'rabbitmq_alone:alone new-generation': [
    ['the first is the time', {}, 0, 'write generation.new a 1001'],
    ['it grows although the clock is behind', { generation: '2000\n' }, 0, 'write generation.new a 2001'],
  ],
  'rabbitmq_alone:alone metadata': [
    ['Khepri shrinks', KHEPRI, 0, 'force rabbitmq_metadata a'],
    ['not while older nodes could connect', { ...KHEPRI, failing: 'eval' }, 69, ''],
    ['Mnesia forgets the others', MNESIA, 0, 'force_load, forget b, forget c'],
    ['a paused broker starts', { ...MNESIA, down: 'abc' }, 0, 'force_load, forget b, forget c, start'],
  ],
  'rabbitmq_alone:alone queues': [
    ['a classic queue of this node stays', classic('a'), 0, ''],
    ['one of another node is deleted', classic('b'), 0, 'delete q'],
    ['so is a quorum queue of other nodes', quorum('bc'), 0, 'delete q'],
    ['one with a replica here shrinks', quorum('abc'), 0, 'force q a'],
    ['it must get a leader here', quorum('bac'), 1, 'force q a', 'is not running'],
    ['a stream must get a leader too', stream('a', { isLeaderAlive: false }), 1, '', 'is not running'],
    [
      'a stream shrinks',
      { ...stream('bac'), ...COORDINATOR },
      0,
      'force rabbit_stream_coordinator a, remove b, remove c',
    ],
  ],
  'rabbitmq_hand_back:hand_back stop': [
    ["the user's shovels stay", { shovels: ['orders', 'hand-back q'] }, 0, 'delete hand-back q'],
  ],
  'rabbitmq_hand_back:hand_back start b': [
    ['a message is deleted only after a confirm', quorum('a', { messages: 1 }), 0, 'shovel q q on-confirm'],
    [
      'it moves before the statistics count it',
      classic('a', { lateMessages: 1 }),
      0,
      'shovel q q on-confirm',
    ],
    ['an empty queue needs no shovel', quorum('a'), 0, ''],
    ['a stream cannot be emptied', stream('a', { messages: 1 }), 0, ''],
  ],
};
