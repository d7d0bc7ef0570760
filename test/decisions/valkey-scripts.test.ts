import { describeScript, ShellFacts } from './shell-table';
import {
  APPLIED,
  confWith,
  HEALTHY,
  HOME,
  KEYS,
  nodeWith,
  primaryOf,
  replicaOf,
  SENTINEL,
} from './valkey-node';

describeScript(nodeWith([]), 'valkey-node may-stop', [
  ['a primary with a successor and a replica may', HEALTHY, 0, ''],
  ['one with only a successor may not', { a: primaryOf('b') }, 75, '', 'need 2 other replicas'],
  ['unless writes need no replica', { a: primaryOf('b'), min_replicas: 0 }, 0, ''],
  ['one without a successor never may', { a: primaryOf(), min_replicas: 0 }, 75, ''],
  ['a replica that still syncs does not count', { a: HEALTHY.a.replace('online', 'wait_bgsave') }, 75, ''],
  ['one of two replicas may', { a: replicaOf('b'), b: primaryOf('a', 'c') }, 0, ''],
  ['the last replica may not', { a: replicaOf('b'), b: primaryOf('a') }, 75, ''],
  ['nor one whose primary is silent', { a: replicaOf('b') }, 75, '', 'host-b does not answer'],
  ['a disconnected replica may', { a: replicaOf('b', 'down') }, 0, ''],
  ['a server that hangs may not', {}, 69, ''],
  ['one that waits to start may', { '/run/valkey/waiting': '' }, 0, ''],
  ['one of three sentinels may', SENTINEL, 0, ''],
  ['one of the last two may not', { ...SENTINEL, live_sentinels: 'ab' }, 75, ''],
  ['a sentinel that is down may', { ...SENTINEL, live_sentinels: 'b' }, 0, ''],
  ['a slow one may beside a majority', { ...SENTINEL, times_out: 'ping' }, 0, ''],
  ['but not without one', { ...SENTINEL, times_out: 'ping', live_sentinels: 'ab' }, 69, ''],
  ['the number of needed replicas is not guessed', { ...HEALTHY, times_out: 'min-replicas' }, 75, ''],
  ['a killed query gives no permission', { ...SENTINEL, killed: 1 }, 137, ''],
]);

describeScript(nodeWith([]), 'valkey-node before-stop', [
  ['a primary hands over', HEALTHY, 0, 'hand over a'],
  [
    'after its replicas have its locked-out users',
    { ...HEALTHY, has_locked_users: 1 },
    0,
    'users share b c, hand over a',
  ],
  ['and not otherwise', { ...HEALTHY, has_locked_users: 1, failing: 'users' }, 1, 'users share b c'],
  ['it fails if that fails', { ...HEALTHY, failing: 'hand over' }, 1, 'hand over a'],
  [
    'not to a replica without its raised limit',
    { ...HEALTHY, maxmemory_a: 200, maxmemory_b: 200 },
    1,
    '',
    '100 on host-c',
  ],
  [
    'unless the code has changed the limit',
    { ...HEALTHY, maxmemory_a: 200, [APPLIED]: confWith(150) },
    0,
    'hand over a',
  ],
  ['a silent server is not taken for a replica', {}, 1, '', 'does not answer'],
  ['one that waits to start does nothing', { '/run/valkey/waiting': '' }, 0, ''],
  ['a replica does nothing', { a: replicaOf('b') }, 0, ''],
]);

describeScript(nodeWith([]), 'valkey-node stopping', [
  ['a primary hands over', HEALTHY, 0, 'hand over a --stopping'],
  ['a replica does nothing', { a: replicaOf('b'), has_locked_users: 1 }, 0, ''],
  ['nor does a silent server', {}, 0, ''],
]);

describeScript(nodeWith([], HEALTHY), 'valkey-node leave', [
  ['a replica becomes the last choice', { args: 'host-c' }, 0, 'c: replica-priority 1000'],
  ['a primary hands over', { args: 'host-a' }, 0, 'a: replica-priority 1000, hand over a'],
  [
    'none leaves with the only lock on a user',
    { args: 'host-a', has_locked_users: 1, failing: 'users' },
    3,
    'users share',
  ],
  ['a host that is down leaves', { args: 'host-c', a: primaryOf('b'), c: '' }, 0, ''],
  ['a primary with a raised limit stays', { args: 'host-a', maxmemory_a: 0 }, 3, '', "'maxmemory': '0'"],
  ['so does one with another policy', { args: 'host-a', policy_a: 'noeviction' }, 3, ''],
  ['or with an unknown one', { args: 'host-a', times_out: 'maxmemory-policy' }, 3, ''],
  ['its replica may leave', { args: 'host-c', maxmemory_a: 0 }, 0, 'c: replica-priority 1000'],
  [
    'no leaving replica is promoted',
    { args: 'host-c host-a', min_replicas: 0, c: '' },
    1,
    '',
    'could become',
  ],
  ['the last replicas stay', { args: 'host-b host-c' }, 3, '', 'writes would stop'],
  ['all stay without the primary', { args: 'host-c', a: '' }, 3, ''],
  ['or without a majority of sentinels', { args: 'host-c', live_sentinels: 'a' }, 3, '', 'no majority'],
]);

const FIVE_HOSTS = {
  ...HEALTHY,
  a: primaryOf('b', 'c', 'd', 'e'),
  min_replicas: 2,
  '/etc/valkey/members': 'host-a a\nhost-b b\nhost-c c\nhost-d d\nhost-e e\n',
};

describeScript(nodeWith([], FIVE_HOSTS), 'valkey-node leave', [
  [
    'three hosts need one replica',
    { args: 'host-e host-d', a: primaryOf('b') },
    0,
    'a: min-replicas-to-write 1, b: min-replicas-to-write 1, c: min-replicas-to-write 1',
  ],
  ['four can keep two', { args: 'host-e', a: primaryOf('b', 'c') }, 0, ''],
  ['a refusal lowers nothing', { args: 'host-e host-d', a: primaryOf('d', 'e') }, 3, '', 'writes would stop'],
]);

const [PAUSE, RESUME] = ['a: client pause 45000 write', 'a: client unpause'];

describeScript(nodeWith(['hand-over'], { ...HEALTHY, rounds: 1 }), 'valkey-hand-over a', [
  [
    'pauses writes until it is a replica',
    { promotes: 'b' },
    0,
    `${PAUSE}, failover, c: replicaof b 6379, a: replicaof b 6379, ${RESUME}`,
  ],
  ['needs a replica', { a: primaryOf() }, 1, '', 'no replica follows'],
  ['needs all replicas in sync', { c: replicaOf('a', 'up', 0) }, 1, '', 'all replicas in sync'],
  ['promotes nothing without the pause', { failing: PAUSE }, 1, `${PAUSE}, ${RESUME}`],
  ['or while a replica is behind', { c: `slave_repl_offset:8 ${HEALTHY.c}` }, 1, `${PAUSE}, ${RESUME}`],
  ['stays the primary without a successor', {}, 1, `${PAUSE}, failover, failover, failover, ${RESUME}`],
]);

describeScript(nodeWith(['hand-over'], { ...HEALTHY, rounds: 1 }), 'valkey-hand-over a --stopping', [
  [
    'needs no sentinel on its own host',
    { promotes: 'b', live_sentinels: 'bc' },
    0,
    `${PAUSE}, failover, c: replicaof b 6379, a: replicaof b 6379`,
  ],
  ['pauses nothing if the other sentinels stop too', { live_sentinels: 'a' }, 1, '', 'no other sentinel'],
  ['or if they name another primary', { named_primary: 'b' }, 1, '', 'no other sentinel'],
  [
    'takes no writes again after it has asked for a failover',
    {},
    1,
    `${PAUSE}, failover, failover, failover`,
  ],
  [
    'gives up when its sentinel stops',
    { times_out: 'ping' },
    1,
    `${PAUSE}, failover, failover`,
    'not answer',
  ],
]);

const RECEIVING =
  'master_host:b loading:0 master_sync_in_progress:1 master_sync_read_bytes:5 master_sync_total_bytes:8';

const SYNCS = 'run_id:1 sync_full:3 client_output_buffer_limit_disconnections';

describeScript(nodeWith(['progress'], { a: RECEIVING }), 'valkey-progress | grep .', [
  ['reports a full sync', { b: `${SYNCS}:0` }, 0, '', '5 3 bytes'],
  ['but not one that loops', { b: `${SYNCS}:2` }, 1, ''],
]);

const LOSS = { '/run/valkey/loss': 'loses writes' };

describeScript(nodeWith([]), 'valkey-node accept-loss', [
  ['needs its flag', LOSS, 1, '', 'loses writes'],
  ['accepts with it', { ...LOSS, args: '--confirm' }, 0, '+accepted'],
  ['accepts nothing in advance', { args: '--confirm' }, 1, ''],
]);

describeScript(nodeWith(['recovery']), 'valkey-recovery', [
  ['a plan accepts nothing', { ...LOSS, args: 'plan' }, 0, '', 'accept-loss\nLoses writes.'],
  ['its step does', { ...LOSS, args: 'accept-loss' }, 0, '+accepted'],
  ['unless the wait has ended', { args: 'accept-loss' }, 0, ''],
]);

const using = (bytes: number, limit = 500, keys = KEYS): ShellFacts => ({
  a: `used_memory:${bytes} mem_not_counted_for_evict:0 maxmemory:${limit} ${keys}`,
  maxmemory_a: limit,
});

const LOWERED = { [APPLIED]: confWith(500) };
const HAS_JOINED = { [`${HOME}/joined`]: '' };

describeScript(nodeWith([], LOWERED), 'valkey-node fits myMaster', [
  ['the primary keeps its name', using(1), 1, '', "set primaryName to 'main'"],
]);

describeScript(nodeWith([], LOWERED), 'valkey-node fits main', [
  ['a killed query does not pass', { ...HAS_JOINED, killed: 1 }, 1, '', 'no server with all data'],
  ['nor does a server that loads', { ...HAS_JOINED, a: 'loading:1' }, 1, '', 'no server with all data'],
  ['or that syncs', { ...HAS_JOINED, a: replicaOf('b', 'down', 0) }, 1, '', 'no server with all data'],
  ['fewer databases need an answer', { ...HAS_JOINED, '/etc/valkey/limits': '500 8 no\n' }, 1, ''],
  ['other changes need none', { ...HAS_JOINED, [APPLIED]: confWith(100) }, 0, ''],
  ['nor do servers that never had data', {}, 0, ''],
  ['a limit that was raised by hand passes', { ...using(101), [APPLIED]: confWith(100) }, 0, ''],
  ['data at the new limit fits', using(100), 0, ''],
  ['more does not', using(101), 1, '', 'raise maxmemory'],
  ['nor under a first limit', using(101, 0), 1, ''],
  [
    'a replica checks the primary',
    { ...using(1), named_primary: 'b', b: 'db16:keys=1' },
    1,
    '',
    'database 16',
  ],
  ['or else itself', { ...using(101), named_primary: 'b' }, 1, '', 'raise maxmemory'],
  ['an unchanged limit passes', using(101, 100), 0, ''],
  ['so does no limit', { ...using(101), '/etc/valkey/limits': '0 16 no\n' }, 0, ''],
  ['a cache may evict keys', { ...using(101), '/etc/valkey/limits': '100 16 yes\n' }, 0, ''],
  ['no database with keys is dropped', using(1, 500, 'db16:keys=1'), 1, '', 'database 16 has keys'],
]);

describeScript(nodeWith(['declared']), 'valkey-declared repair', [
  ['changes nothing without drift', using(1, 100), 0, ''],
  [
    'reverts a lowered limit',
    using(1, 50),
    0,
    'a: maxmemory 100',
    'is 50, but the code declares 100: set back',
  ],
  ['leaves a raised one', using(101), 0, ''],
  [
    'leaves a policy, and reverts the rest',
    { ...using(1, 50), policy_a: 'noeviction' },
    0,
    'a: maxmemory 100',
  ],
  ['applies a limit that the code has changed', { ...using(1), ...LOWERED }, 0, 'a: maxmemory 100'],
  ['fails if that would evict keys', { ...using(101), ...LOWERED }, 1, '', 'raise maxmemory'],
  ['fails if the server rejects it', { ...using(1, 50), failing: 'a: maxmemory' }, 1, 'a: maxmemory 100'],
  ['reverts no unknown value', { ...using(1), times_out: '6379 config get' }, 1, ''],
  ['fails without the declared users', { ...using(1), times_out: 'trial acl list' }, 1, ''],
]);

const NEEDS_TWO = {
  [APPLIED]: confWith(100),
  '/etc/valkey/valkey.conf': `${confWith(100)}min-replicas-to-write 2\n`,
};
const REJECTED = { '/etc/valkey/tls.pem': 'pem', times_out: 'tls-cert-file' };

describeScript(nodeWith(['declared'], using(101)), 'valkey-declared reload', [
  ['leaves a limit whose spelling has changed', { [APPLIED]: confWith('"100B"') }, 0, ''],
  [
    'applies a policy beside a raised limit',
    { [APPLIED]: confWith(100, 'noeviction') },
    0,
    'a: maxmemory-policy allkeys-lru',
  ],
  ['needs more replicas only once the primary has them', { ...NEEDS_TWO, a: primaryOf('b', 'c') }, 0, ''],
  ['and one to spare', { ...NEEDS_TWO, a: primaryOf('b', 'c', 'd') }, 0, 'a: min-replicas-to-write 2'],
  ['needs fewer at once', { ...NEEDS_TWO, a: primaryOf(), min_replicas: 3 }, 0, 'a: min-replicas-to-write 2'],
  ['checks a lower limit again', LOWERED, 1, '', 'raise maxmemory'],
  ['fails for a rejected new certificate', REJECTED, 1, '', 'rejects its certificate'],
  ['not for the one in use', { ...REJECTED, '/run/valkey/tls.pem': 'pem' }, 0, ''],
  ['fails if the users cannot be loaded', { has_locked_users: 1, failing: 'users' }, 1, 'users load'],
]);

describeScript(nodeWith([], HEALTHY), 'valkey-node lost-by-restart', [
  [
    'names a raised limit',
    { maxmemory_a: 2 ** 33, '/etc/valkey/valkey.conf': confWith('4GB') },
    0,
    '',
    "kept\tmaxmemory\t8192mb\t4096mb\t'maxmemory': '8192mb' (in settings)\tvalkey-cli -h a config set maxmemory 4096mb\tdelete data\n",
  ],
  [
    'reads decimal units',
    { maxmemory_a: 0, '/etc/valkey/valkey.conf': confWith('5m') },
    0,
    '',
    '\t0\t5000000\t',
  ],
  [
    'names the risk without eviction',
    { maxmemory_a: 0, policy_a: 'noeviction', '/etc/valkey/valkey.conf': confWith(100, 'noeviction') },
    0,
    '',
    '\tstop writes\n',
  ],
  ['does not guess for a silent server', { a: '' }, 69, ''],
  ['needs no answer before the start', { a: '', '/run/valkey/waiting': '' }, 0, ''],
]);

const COUNTERS = '/run/valkey/sync-counters';
const SYNCING = {
  named_primary: 'b',
  a: `${replicaOf('b', 'down')} aof_last_write_status:ok`,
  b: 'role:master run_id:x sync_full:5 client_output_buffer_limit_disconnections:3',
};

describeScript(nodeWith([], SYNCING), 'valkey-node ready --explain', [
  ['names a loop of full syncs', { [COUNTERS]: 'x 3 2\n' }, 1, '', 'cause: sync-loop host-a 512mb\n'],
  ['also while it loads one', { a: `loading:1 master_sync_in_progress:1 ${SYNCING.a}` }, 1, '', 'sync-loop'],
  ['not while it loads its own file', { a: `loading:1 ${SYNCING.a}` }, 1, '', 'cause: starting'],
  ['also if the primary is ignored', { args: '--without host-b' }, 1, '', 'sync-loop'],
  ['passes if that primary is down', { args: '--without host-b', b: '' }, 0, ''],
  ['ignores earlier disconnections', { [COUNTERS]: 'x 3 3\n' }, 1, '', 'cause: waiting'],
  ['and the counters of another primary', { [COUNTERS]: 'y 9 9\n' }, 1, '', 'sync-loop'],
]);
