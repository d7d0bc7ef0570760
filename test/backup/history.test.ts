import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** A snapshot's id is its index in the case. Its time defaults to 10 times its position, counted from 1. */
interface Snapshot {
  readonly tags: Readonly<Record<string, string>>;
  readonly keys?: number;
  readonly bytes?: number;
  readonly time?: number;
}

interface Case {
  /** The id of the cluster and its origin, in the deployment `here`. */
  readonly own: readonly string[];
  readonly snapshots: readonly Snapshot[];
}

interface Decisions {
  readonly expired: readonly number[];
  readonly due: number;
  readonly clusters: readonly string[];
  readonly collapsed: Readonly<Record<number, string>>;
  readonly superseded: readonly string[];
}

/** Keeps 2 backups and takes one every 100 s. The host started at time 500, and the current time is 1000. */
const PROGRAM = `
import json, sys
import backup_history as history
def decide(case):
    given = {str(place): each for place, each in enumerate(case["snapshots"])}
    snapshots = [
        history.Snapshot(id, each.get("time", 10 * int(id) + 10), each.get("bytes", 1), each["tags"])
        for id, each in given.items()
    ]
    counts = {id: {"keys": each["keys"]} for id, each in given.items() if "keys" in each}
    own = history.Identity("here", *case["own"])
    backups = history.backups_of(snapshots, counts, own, 1000)
    return {
        "expired": [int(each.id) for each in history.expired(backups, own, 2)],
        "due": history.due_time(backups, 500, 100),
        "clusters": [each.cluster for each in backups],
        "collapsed": dict(history.collapsed_from(backups)),
        "superseded": sorted(history.superseded(backups, snapshots)),
    }
print(json.dumps([decide(case) for case in json.load(sys.stdin)]))`;

const NEW = ['new', 'bootstrapped'];
const UPGRADED = ['old', 'upgraded'];

/** Builds the backups of one cluster with these numbers of keys. */
const taken =
  (tags: Snapshot['tags']) =>
  (...counts: readonly number[]): readonly Snapshot[] =>
    counts.map((keys) => ({ keys, tags: { format: '1', deployment: 'here', reason: 'schedule', ...tags } }));
const own = taken({ cluster: 'new', origin: 'bootstrapped' });
const safety = taken({ cluster: 'new', origin: 'bootstrapped', reason: 'restore' });
const old = taken({ cluster: 'old', origin: 'upgraded' });
const withoutId = taken({});
const neighbour = taken({ deployment: 'there' });
const changed = (
  backups: readonly Snapshot[],
  ...changes: readonly Partial<Snapshot>[]
): readonly Snapshot[] => backups.map((each, index) => ({ ...each, ...changes[index] }));
const RESTORED: Snapshot = { tags: { 'restored-from': 'old', cluster: 'new' } };
const UNRECORDED = own(0, 0, 0, 0).map(({ tags }, index) => ({ tags, bytes: index === 0 ? 9000 : 100 }));

const CASES: readonly (readonly [string, Case['own'], Case['snapshots'], Partial<Decisions>])[] = [
  ['an empty repository', NEW, [], { due: 500 }],
  ['more than keep', NEW, own(5, 6, 7, 8), { expired: [0, 1], due: 140, collapsed: {} }],
  ['all hosts lost', NEW, old(500, 500, 500), { expired: [], due: 600 }],
  [
    'an empty cluster that goes on',
    NEW,
    [...old(500, 500), ...own(0, 0, 0)],
    { expired: [2], superseded: [] },
  ],
  [
    'FLUSHALL',
    NEW,
    own(500, 500, 0, 1, 2, 3),
    { expired: [0, 3], collapsed: { 2: '1', 3: '1', 4: '1', 5: '1' } },
  ],
  [
    'a cluster that has filled again',
    NEW,
    own(500, 0, 400, 500, 500),
    { expired: [2], collapsed: { 1: '0' } },
  ],
  ['two collapses', NEW, own(500, 0, 5, 0), { expired: [], collapsed: { 1: '0', 2: '0', 3: '2' } }],
  ['exactly half', NEW, own(500, 250, 250, 250), { expired: [0, 1], collapsed: {} }],
  [
    'a collapse in a safety backup',
    NEW,
    [...own(500), ...safety(3), ...own(500, 500)],
    { expired: [], collapsed: {} },
  ],
  [
    'a collapse across a safety backup',
    NEW,
    [...own(500), ...safety(300), ...own(200, 200, 200)],
    { expired: [1] },
  ],
  ['a restore of much less', NEW, [...own(10), ...safety(500), ...own(10, 10, 10)], { expired: [0] }],
  ['only safety backups after the newest', NEW, [...own(5), ...safety(5, 5, 5)], { expired: [1], due: 110 }],
  ['a collapse without records', NEW, UNRECORDED, { expired: [] }],
  ['a collapse of what is not counted', NEW, changed(own(0, 0, 0, 0), { bytes: 9000 }), { expired: [] }],
  ['a smaller file with the same counts', NEW, changed(own(5, 5, 5), { bytes: 9000 }), { expired: [0] }],
  [
    'a date in the future',
    NEW,
    changed(own(0, 5, 5, 5), { time: 9000 }),
    { expired: [1], due: 140, collapsed: {} },
  ],
  [
    'an upgraded cluster',
    UPGRADED,
    [...withoutId(5, 5), ...old(5)],
    { expired: [0], clusters: ['old', 'old', 'old'] },
  ],
  ['an upgraded cluster before its next backup', UPGRADED, withoutId(5), { due: 110, clusters: ['old'] }],
  [
    'an upgraded cluster that an earlier release started empty',
    UPGRADED,
    withoutId(500, 0, 0, 0),
    { expired: [] },
  ],
  ['an empty cluster after one without an id', NEW, [...withoutId(5, 5), ...own(5, 5)], { expired: [] }],
  [
    'an empty cluster after an upgraded one',
    NEW,
    [...neighbour(5), ...withoutId(5), ...old(5)],
    { due: 600, clusters: ['deployment:there', 'old', 'old'] },
  ],
  ['a neighbour without an id', UPGRADED, [...neighbour(5, 5), ...old(5, 5)], { expired: [] }],
  ['a host that does not have the id yet', [], [...withoutId(5, 5), ...old(5, 5, 5)], { expired: [] }],
  ['a cluster that never gets an id', [], [...neighbour(5), ...withoutId(5, 5, 5)], { expired: [1] }],
  [
    'a restore from a lost cluster',
    NEW,
    [...old(500), ...own(0), RESTORED, ...own(500)],
    { superseded: ['old'] },
  ],
  ['such a restore without a backup since', NEW, [...old(500), ...own(400), RESTORED], { superseded: [] }],
  ['such a restore that has brought little', NEW, [...old(500), RESTORED, ...own(3)], { superseded: [] }],
  ['a restore from a live cluster', NEW, [...old(5), RESTORED, ...own(5), ...old(5)], { superseded: [] }],
  ['the source of such a restore', UPGRADED, [...old(5), RESTORED, ...own(5)], { superseded: [] }],
];

describe('the history of backups', () => {
  let decisions: readonly Decisions[];

  beforeAll(() => {
    const input = JSON.stringify(
      CASES.map(([, identity, snapshots]): Case => ({ own: identity, snapshots })),
    );
    const options = { cwd: join(__dirname, '../../lib/backup/node'), input };
    decisions = JSON.parse(execFileSync('python3', ['-B', '-c', PROGRAM], options).toString()) as Decisions[];
  });

  it.each(CASES.map(([name, , , expected], index) => [name, expected, index] as const))(
    'with %s gives %j',
    (_, expected, index) => {
      expect(decisions[index]).toEqual({ ...decisions[index], ...expected });
    },
  );
});
