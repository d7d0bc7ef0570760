/** Which members of a RabbitMQ cluster, its queues and its streams are drift, and how they are restored. */
import { ErlangTables } from './erlang-table';
import { ofType } from './rabbitmq-member-cases';

const [quorum, stream] = [ofType('quorum'), ofType('stream')];
/** Any output fails the row. */
const SILENT = { failing: 'format' };
const QUEUE = 'members\tqueue q in vhost /\tqueue q in vhost / ';

export const PLACEMENT_CASES: ErlangTables = {
  'rabbitmq_placement:drift': [
    ['a queue has all members', { ...quorum('abc'), ...SILENT }, 0, ''],
    ['one is missing', quorum('ab'), 0, '', `${QUEUE}has no member on c\n`],
    ['one never votes', quorum('abc', { nonVoters: 'b' }), 0, '', `${QUEUE}has a non-voter on b\n`],
    ['one is on a node that has left', quorum('abcd'), 0, '', 'on d, which is not in the cluster'],
    ['one is catching up', { ...quorum('abc', { joining: 'c' }), ...SILENT }, 0, ''],
    ['one is down', { ...quorum('abc'), down: 'c', ...SILENT }, 0, ''],
    ['the node without one is down', { ...quorum('ab'), down: 'c', ...SILENT }, 0, ''],
    ['it is getting its replicas back', { ...quorum('ab'), rejoining: 'c', ...SILENT }, 0, ''],
    ['the queue has no majority', { ...quorum('ab'), down: 'b', ...SILENT }, 0, ''],
    ['its arguments ask for one member', { ...quorum('a', { groupSize: 1 }), ...SILENT }, 0, ''],
    ['its policy asks for two', { ...quorum('ab', { policySize: 2 }), ...SILENT }, 0, ''],
    ['a setting asks for one', { ...quorum('a'), defaultSize: 1, ...SILENT }, 0, ''],
    ['a deploy had given it more', quorum('ab', { groupSize: 1 }), 0, '', 'no member on c'],
    ['a stream is missing a replica', stream('ab'), 0, '', 'stream q in vhost / has no member on c'],
    ['its arguments ask for two', { ...stream('ab', { size: 2 }), ...SILENT }, 0, ''],
    ['its policy asks for one', { ...stream('a', { policySize: 1 }), ...SILENT }, 0, ''],
    ['the coordinator is missing one', { rabbit_stream_coordinator: 'ab' }, 0, '', 'coordinator has no'],
    ['a node was forgotten', { cluster: 'ab' }, 0, '', 'the cluster does not have c as a member'],
    ['a node was added', { cluster: 'abcd' }, 0, '', 'the cluster has the member d, which'],
    ['this broker is not running', { cluster: 'a', down: 'a', ...SILENT }, 0, ''],
  ],
  'rabbitmq_placement:prune': [
    ['a non-voter is removed', quorum('abc', { nonVoters: 'c' }), 0, 'remove c'],
    ['so is a member on a node that has left', quorum('abcd'), 0, 'remove d'],
    ['and a replica of a stream', stream('abcd'), 0, 'remove d'],
    ['not while that node is in the cluster', { ...quorum('abcd'), cluster: 'abcd' }, 0, ''],
    ['not without a majority', stream('ad'), 0, ''],
    ['a declared node that is down keeps its member', { ...quorum('abc'), cluster: 'ab', down: 'c' }, 0, ''],
  ],
  'rabbitmq_placement:grow': [
    ['a queue gets all members', quorum('a'), 0, 'add b, add c', 'added its member on c'],
    ['or as many as it asks for', quorum('a', { groupSize: 2 }), 0, 'add b'],
    ['a stream gets its replica', stream('ab'), 0, 'add c'],
    ['so does the coordinator', { rabbit_stream_coordinator: 'ab' }, 0, 'grow rabbit_stream_coordinator'],
    ['a rejection is reported', { ...quorum('ab'), failing: 'add_member' }, 1, '', 'still missing a replica'],
  ],
  'rabbitmq_placement:before_stop change': [
    ['nothing is missing', quorum('abc'), 0, ''],
    ['a lost member is added first', quorum('ab'), 75, 'add c', 'is getting its member on c back'],
    ['so is a replica of a stream', stream('ab'), 75, 'add c'],
    ['a non-voter is removed first', quorum('abc', { nonVoters: 'b' }), 75, 'remove b'],
    ['the queue rejects the member', { ...quorum('ab'), failing: 'add_member' }, 75, '', 'lose its majority'],
    ['but does not need this node', { ...quorum('bc'), failing: 'add_member' }, 0, ''],
    ['two members are declared', quorum('ab', { groupSize: 2 }), 0, ''],
  ],
  'rabbitmq_placement:before_stop ask': [['status adds no member', quorum('ab'), 75, '', 'no member on c']],
  'rabbitmq_placement:list_undeclared running': [
    ['a node that runs', { cluster: 'abcd' }, 0, '', 'd\n'],
    ['not one that is down', { cluster: 'abcd', down: 'd', ...SILENT }, 0, ''],
  ],
};
