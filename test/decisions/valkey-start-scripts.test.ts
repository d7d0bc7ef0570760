import { describeScript, WAITS } from './shell-table';
import { HOME, KEYS, nodeWith, primaryOf, replicaOf, SENTINEL } from './valkey-node';

const AOF = `${HOME}/appendonlydir/appendonly.aof`;
const UNLISTED = { [`${AOF}.1.incr.aof`]: '#TS:1000000000\n', [`${HOME}/joined`]: '' };
const DISK = { ...UNLISTED, [`${AOF}.manifest`]: 'file' };
const DAMAGED = { ...DISK, aof: 'damaged' };
const DUMP = { [`${HOME}/dump.rdb`]: 'REDIS' };
const TURNED_OFF = { [`${HOME}/appendonlydir/temp-off`]: '' };
const KNOWN = { '/etc/brokers/no-bootstrap': 'the servers had data' };
const RESTARTED = replicaOf('a', 'down', 0);
const EMPTY_PEERS = { b: RESTARTED, c: RESTARTED };
const FOLLOWS = { named_primary: 'b', b: primaryOf('c') };
const ACCEPTS = { operator_accepts: 1, rounds: 2 };
const AS_PRIMARY = 'starts with []';
const AS_REPLICA = 'starts with [replicaof b 6379, replica-priority 0]';
const STARTING = ['entrypoint', 'disk', 'role'];

describeScript(nodeWith(STARTING), 'valkey-entrypoint', [
  ['empty servers bootstrap', EMPTY_PEERS, 0, '+joined', AS_PRIMARY],
  ['not if they have had data', { ...EMPTY_PEERS, ...KNOWN }, WAITS, '', 'the servers had data'],
  [
    'not beside a silent server',
    { b: RESTARTED },
    WAITS,
    '',
    'its disk is empty, and host-c does not report',
  ],
  ['not beside keys', { ...EMPTY_PEERS, c: `${RESTARTED} ${KEYS}` }, WAITS, '', 'a replica with data'],
  ['not beside a server that loads', { ...EMPTY_PEERS, b: `loading:1 ${RESTARTED}` }, WAITS, ''],
  ['a marker file without data does not count', { [`${HOME}/joined`]: '' }, WAITS, '-joined'],
  [
    'a primary resumes',
    { ...DISK, ...KNOWN, b: RESTARTED, '/etc/brokers/cluster-id': 'id' },
    0,
    '+valkey/cluster-id',
    AS_PRIMARY,
  ],
  ['not before another server answers', DISK, WAITS, '', 'may be outdated, and host-b may have more'],
  [
    'not beside a much later write',
    { ...DISK, ...EMPTY_PEERS, written_c: 9e12 },
    WAITS,
    '',
    'such as host-c',
  ],
  [
    'unless its file was complete then',
    { ...DISK, ...EMPTY_PEERS, complete_at: 9e9, written_c: 9e12 },
    0,
    '',
    AS_PRIMARY,
  ],
  [
    'not if that file was turned off',
    { ...DISK, ...EMPTY_PEERS, complete_at: 9e9, ...TURNED_OFF, written_c: 9e12 },
    WAITS,
    '',
    'was turned off',
  ],
  [
    'nor then beside a silent server',
    { ...DISK, ...TURNED_OFF, b: RESTARTED, rounds: 1 },
    WAITS,
    '+loss',
    'host-c does not answer',
  ],
  ['except with consent', { ...DISK, ...TURNED_OFF, b: RESTARTED, ...ACCEPTS }, 0, '', AS_PRIMARY],
  ['not without the sentinels', { ...DISK, live_sentinels: 'a' }, WAITS, '', 'no majority'],
  ['not on a full disk', { ...DISK, free_bytes: 1 }, WAITS, '', 'its disk is full'],
  [
    'not with a copied file beside a later write',
    { ...DISK, ...EMPTY_PEERS, written_b: 1.1e12, '/etc/valkey/valkey.conf': 'aof-timestamp-enabled yes\n' },
    WAITS,
    '',
    'a replica with more',
  ],
  ['an unreadable store is not taken for empty', { ...DISK, unreadable: 1 }, 1, '', 'cannot list'],
  [
    'a renamed manifest is found',
    { ...UNLISTED, b: RESTARTED, [`${AOF}.old.manifest`]: 'file' },
    0,
    '',
    AS_PRIMARY,
  ],
  ['a killed check of the file does not pass', { ...DISK, aof: 'too-large' }, 1, '', 'was killed'],
  [
    'a torn end is no damage',
    { ...DISK, b: RESTARTED, aof: 'torn', [`${AOF}.1.incr.aof`]: 'SET\n\0' },
    0,
    '',
    'cut the zeros',
  ],
  ['a dump is loaded', { ...DUMP, ...EMPTY_PEERS, ...KNOWN }, 0, '-dump.rdb, +brought, +joined', AS_PRIMARY],
  ['a dump beside data is set aside', { ...DISK, ...DUMP, b: RESTARTED }, 0, '-dump.rdb, +set-aside'],
  [
    "the server's own dump stays",
    { ...DISK, ...DUMP, b: RESTARTED, owner: 'valkey', '/etc/valkey/valkey.conf': 'save 60 1\n' },
    0,
    '',
  ],
  ['unless it saves none', { ...DISK, ...DUMP, b: RESTARTED, owner: 'valkey' }, 0, '-dump.rdb, +set-aside'],
  ['data without a manifest is damaged', UNLISTED, WAITS, '+loss', 'its manifest is missing'],
  [
    'damaged data yields to a primary',
    { ...DAMAGED, ...FOLLOWS },
    0,
    '-incr.aof, -joined, +copying, +set-aside',
    AS_REPLICA,
  ],
  ['it waits for a replica with data', { ...DAMAGED, c: `${RESTARTED} ${KEYS}` }, WAITS, ''],
  ['the last data is not truncated without consent', { ...DAMAGED, rounds: 1 }, WAITS, '+loss'],
  [
    'it is copied and truncated with consent',
    { ...DAMAGED, ...ACCEPTS, b: RESTARTED },
    0,
    'truncate, +set-aside',
    AS_PRIMARY,
  ],
  [
    'or emptied',
    { ...DISK, aof: 'ruined', ...ACCEPTS, ...EMPTY_PEERS, ...KNOWN },
    0,
    'truncate, -incr.aof, +set-aside',
  ],
]);

const rewriting = (info: string, count: number): string =>
  `${info} aof_rewrite_in_progress:${count} aof_rewrite_scheduled:0`;
const ORPHAN = { ...DISK, a: replicaOf('b', 'down', 0), b: '', written_a: 5 };
const [IN_SYNC, OFFERED] = ['a: replica-priority 100', 'a: replica-priority 1000000'];

describeScript(nodeWith(STARTING, { ...FOLLOWS, rounds: 1 }), 'valkey-entrypoint', [
  [
    'a replica in sync may be promoted',
    { a: rewriting(replicaOf('b'), 0) },
    0,
    `${IN_SYNC}, +joined`,
    AS_REPLICA,
  ],
  [
    'a promoted one distrusts its old file',
    { ...DISK, a: rewriting(primaryOf(), 1) },
    0,
    `${IN_SYNC}, -joined, +copying`,
  ],
  ['the newest replica replaces a lost primary', { ...ORPHAN, c: RESTARTED }, 0, `${OFFERED}, +copying`],
  ['an older one does not', { ...ORPHAN, c: RESTARTED, written_c: 6 }, 0, '+copying'],
  ['none replaces a running primary', { ...ORPHAN, ...FOLLOWS, c: RESTARTED }, 0, '+copying'],
  ['a silent replica is not given up without consent', ORPHAN, 0, '+copying, +loss'],
  ['it is given up with consent', { ...ORPHAN, ...ACCEPTS }, 0, `${OFFERED}, +copying`],
]);

const REMEMBERED = {
  [`${HOME}/sentinel.conf`]: 'sentinel monitor main c 6379 2\nsentinel config-epoch main 4\n',
};

describeScript(
  nodeWith(STARTING, { ...SENTINEL, named_primary: 'b', quorum_a: 99, rounds: 1 }),
  'valkey-entrypoint',
  [
    [
      'a sentinel keeps its primary',
      { ...REMEMBERED, quorum_a: 2 },
      0,
      '',
      'c 6379 2, sentinel config-epoch main 4',
    ],
    ['an empty one votes once its guess is confirmed', {}, 0, 'quorum 2', 'monitor main b 6379 99'],
    ['not without a majority', { live_sentinels: 'ab' }, 0, '+loss'],
    ['unless the loss is accepted', { live_sentinels: 'ab', ...ACCEPTS }, 0, 'quorum 2'],
  ],
);
