import { spawnSync } from 'node:child_process';
import { nodeScript } from '../../lib/core/node/script';

/** A title, the facts as the shell script reads them, and the expected decision. */
type Case = readonly [string, string, string];

const REPLICA = 'role=slave priority=0';
const ALONE = 'role=slave link=down priority=0 loading=0 seconds=60';
const LIMIT = 'name=maxmemory deployed=100 declared=100';
const POLICY = 'name=maxmemory-policy deployed=allkeys-lru declared=allkeys-lru';
const opinions = (...lines: string[]) => `sentinels=3 opinions='${lines.join('\n')}'`;
const views = (...lines: string[]) => `address=a majority=2 timeout=5000 views='${lines.join('\n')}'`;

const CASES: Readonly<Record<string, readonly Case[]>> = {
  primary_by_sentinels: [
    ['the newest epoch counts', opinions('5 b 2', '4 a 2'), 'b'],
    ['a guess yields to an older epoch', opinions('5 b 99', '4 a 2', '3 c 2'), 'a'],
    ['all sentinels may guess', opinions('0 a 99', '0 b 99', '0 b 99'), 'a'],
    ['a guess makes no majority', opinions('4 a 2', '0 a 99'), 'none'],
    ['nobody answers', opinions(), 'none'],
  ],
  role_at_start: [
    ['nothing starts without the sentinels', 'address=a damaged=1', 'await-sentinels'],
    ['a damaged store is not loaded', 'address=a primary=a damaged=1', 'heal'],
    ['another primary is followed', 'address=a primary=b', 'replica'],
    ['the named primary goes on', 'address=a primary=a', 'primary'],
  ],
  objection_to_primary: [
    ['an empty disk never leads beside a silent server', 'seconds=999', 'may-have-data'],
    ['a sound disk does', 'joined=1', 'none'],
    ['but waits for the first answer', 'joined=1 alone=1 seconds=19', 'may-have-more'],
    ['a file that was turned off waits for all', 'joined=1 stale=1 seconds=59', 'may-have-more'],
    ['and then only a loss ends that', 'joined=1 stale=1 seconds=60', 'offer-loss'],
    ['which needs consent', 'joined=1 stale=1 seconds=60 accepted=1', 'none'],
    ['it yields to any later write', `joined=1 stale=1 written=5 complete=9 theirs=6 ${REPLICA}`, 'has-more'],
    [
      'and to a replica that has kept running',
      'joined=1 stale=1 written=5 theirs=1 role=slave priority=100 seconds=99',
      'has-more',
    ],
    ['not to an older disk', `joined=1 stale=1 written=5 theirs=4 ${REPLICA}`, 'none'],
    ['any disk yields to a clearly newer one', `joined=1 complete=5 theirs=5006 ${REPLICA}`, 'has-more'],
    [
      'not to a later copy of the same data',
      `joined=1 written=5 complete=9000 theirs=9000 ${REPLICA}`,
      'none',
    ],
    ['a changed file waits for a silent server', 'joined=1 changed=1 seconds=19', 'may-have-more'],
    ['but only for 20 s', 'joined=1 changed=1 seconds=20', 'none'],
    ['there are never two primaries', 'joined=1 role=master seconds=999', 'is-primary'],
    ['a replica in sync may be promoted', 'joined=1 role=slave priority=100 seconds=19', 'may-be-promoted'],
    ['a fail-over is awaited for 20 s', 'joined=1 role=slave priority=100 seconds=20', 'none'],
    ['a sound disk beats a restarted replica', `joined=1 written=5 theirs=6 ${REPLICA}`, 'none'],
    [
      'a changed file yields to a later write',
      `joined=1 changed=1 written=5 theirs=6 ${REPLICA}`,
      'has-more',
    ],
    ['it waits for an unreported last write', `joined=1 changed=1 ${REPLICA}`, 'may-have-more'],
    ['not to the same write', `joined=1 changed=1 written=5 theirs=5 ${REPLICA}`, 'none'],
    ['an empty disk leads empty ones', REPLICA, 'none'],
    ['an empty disk never overwrites data', `has_data=1 theirs=0 seconds=999 ${REPLICA}`, 'has-data'],
    ["the primary's dump beats another dump", `brought=1 has_data=1 theirs=0 ${REPLICA}`, 'none'],
    ['a dump never overwrites writes', `brought=1 has_data=1 theirs=7 ${REPLICA}`, 'has-data'],
  ],
  fate_of_primary: [
    ['a stall that no sentinel minds', views('3 a none', '3 a none', '3 a none'), 'stays'],
    [
      'a majority waits for it',
      views('3 a none 2000 5000', '3 a none 1500 5000', '3 a none 0 5000'),
      'awaited',
    ],
    ['only one does', views('3 a none 2000 5000', '3 a none 0 5000'), 'stays'],
    ['they wait longer in a hand-over', views('3 a none 2000 45000', '3 a none 2000 45000'), 'stays'],
    ['a minority cannot replace it', views('3 a s_down,disconnected'), 'stays'],
    ['a majority is about to', views('3 a s_down', '3 a s_down', '3 a none'), 'replaced'],
    ['one sentinel knows of that majority', views('3 a s_down,o_down'), 'replaced'],
    ['a failover goes on after the stall', views('3 a failover_in_progress', '3 a none'), 'replaced'],
    ['a failover has ended', views('4 b none', '3 a none'), 'replaced'],
    ['an outdated sentinel does not count', views('3 a none', '2 b s_down,o_down'), 'stays'],
    ['nor one that guesses', views('0 b none'), 'stays'],
    ['nobody answers', views(), 'stays'],
  ],
  start_of_primary: [
    ['an empty disk would bootstrap', '', 'bootstrap'],
    ['data resumes', 'joined=1', 'resume'],
    ['a dump resumes', 'brought=1', 'resume'],
    ['an accepted loss resumes', 'gave_up=1', 'resume'],
  ],
  repair_of_store: [
    ['a loaded primary replaces it', 'role=master loading=0 accepted=1', 'set-aside'],
    ['a primary that loads does not yet', 'role=master loading=1 others_have_data=1', 'wait'],
    ['the last store is cut only with consent', '', 'offer-loss'],
    ['it is cut with consent', 'accepted=1', 'cut'],
  ],
  step_of_replica: [
    ['a replica with the data joins', 'role=slave link=up', 'join'],
    ['not before that is on its disk', 'role=slave link=up rewrites=1 joined=1', 'await-rewrite'],
    ['a promoted one distrusts its old file', 'role=master rewrites=1 joined=1', 'mark-stale'],
    ['it waits 60 s for its primary', `${ALONE} joined=1 seconds=59`, 'wait'],
    ['then it offers its data', `${ALONE} joined=1`, 'offer-disk'],
    ['or its dump', `${ALONE} has_keys=1`, 'offer-disk'],
    ['but no empty disk', ALONE, 'wait'],
    ['and nothing while it loads', `${ALONE} joined=1 loading=1`, 'wait'],
  ],
  promotion_of_replica: [
    ['the newest disk is promoted', "written=5 theirs='4 5'", 'promote'],
    ['an older one never is', "written=5 theirs='silent 6 4' accepted=1", 'yield'],
    ['a silent disk is given up only with consent', "written=5 theirs='silent 4'", 'offer-loss'],
    ['it is given up with consent', 'written=5 theirs=silent accepted=1', 'promote'],
  ],
  time_of_last_write: [
    ['a disk that never joined has none', 'modified=9000', '0'],
    ['without timestamps the file tells', 'joined=1 modified=9000', '9000'],
    ['the file is more exact than its timestamp', 'joined=1 modified=6500 timestamp=5', '6500'],
    ['a copy makes no file newer', 'joined=1 modified=9000 timestamp=5', '7000'],
  ],
  is_changed: [
    ['a write may take 2 s', 'written=1000 modified=3000', '0'],
    ['a later change is none of the server', 'written=1000 modified=3001', '1'],
    ['loading a dump is no change', 'brought=1 modified=9000', '0'],
  ],
  decide_setting: [
    ['a raised limit stays', `${LIMIT} running=101`, 'keep'],
    ['so does a removed one', `${LIMIT} running=0`, 'keep'],
    ['a lowered one is reverted', `${LIMIT} running=99`, 'apply'],
    ['so is an added one', `${LIMIT} running=99 deployed=0 declared=0`, 'apply'],
    ['a change of the code wins', `${LIMIT} running=300 declared=200`, 'apply'],
    ['eviction stays off', `${POLICY} running=noeviction`, 'keep'],
    ['keys without an expiry stay safe', `${POLICY} running=volatile-lru`, 'keep'],
    ['the declared policy is not kept', `${POLICY} running=allkeys-lru`, 'apply'],
    [
      'ending eviction deletes nothing',
      `${POLICY} running=allkeys-lru deployed=noeviction declared=noeviction`,
      'apply',
    ],
  ],
  advise_replica_buffer: [
    ['a loop doubles the buffer', `syncs=2 drops=1 hard=${2 ** 30} soft=1`, '2048'],
    ["to at least Valkey's default", 'syncs=2 drops=1 soft=1', '256'],
    ['or the backlog, if that is larger', `syncs=2 drops=1 hard=1 backlog=${2 ** 29}`, '1024'],
    ['the first sync is no loop', 'syncs=1 drops=9 hard=1', 'none'],
    ['syncs may fail for other reasons', 'syncs=9 hard=1', 'none'],
    ['a buffer without a limit does not overflow', 'syncs=9 drops=9', 'none'],
  ],
  use_of_file: [
    ['a dump on an empty disk is loaded', '', 'load'],
    ['a foreign dump never replaces a store', 'has_store=1', 'set-aside'],
    ['nor a new one of a server that saves none', 'has_store=1 is_servers=1 is_newest=1', 'set-aside'],
    ["the server's own dump stays", 'has_store=1 is_servers=1 is_newest=1 saves=1', 'leave'],
  ],
};

const RULES = nodeScript('valkey-rules').text + nodeScript('valkey-fate').text;
const ROWS = Object.entries(CASES).flatMap(([name, cases]) =>
  cases.map(([title, facts, decision]) => ({ name, title, call: `${name} ${facts}`, decision })),
);

function decisionsBy(rules: string): string[] {
  const input = ['set -eu', rules, ...ROWS.map(({ call }) => call)].join('\n');
  return spawnSync('bash', ['-c', input], { encoding: 'utf8' }).stdout.trimEnd().split('\n');
}

describe('valkey-rules', () => {
  const decisions = decisionsBy(RULES);

  it.each(ROWS)('$name: $title', (row) => {
    expect(decisions[ROWS.indexOf(row)]).toBe(row.decision);
  });

  it('has a case that fails for each inverted condition', () => {
    const conditions = [...RULES.matchAll(/(?<!\$)\(\(.*?\)\)|\[\[ .*? \]\]/g)];
    const missed = conditions.filter(({ index }) => {
      const inverted = decisionsBy(`${RULES.slice(0, index)}! ${RULES.slice(index)}`);
      return inverted.join() === decisions.join();
    });
    expect(conditions.length).toBeGreaterThan(Object.keys(CASES).length);
    expect(missed.map(([condition]) => condition)).toEqual([]);
  });
});
