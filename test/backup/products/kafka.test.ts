import { python } from './python';

interface Case {
  readonly saved?: object;
  readonly present?: object;
  readonly declared?: object;
  /**
   * The first offset and the end offset of every partition.
   * @default all partitions are empty
   */
  readonly bounds?: readonly [number, number];
  readonly members?: readonly string[];
  readonly flags?: readonly string[];
}

const PROGRAM = `
from kafka_backup_plan import Cluster, partitions_to_ask, plan
from restore_report import preview
def planned(case):
    empty = {"topics": {}, "rights": [], "quotas": [], "offsets": {}}
    saved, present = empty | case.get("saved", {}), empty | case.get("present", {})
    ends = tuple(case.get("bounds", (0, 0)))
    bounds = dict.fromkeys(partitions_to_ask(saved, present, case.get("flags", [])), ends)
    declared = {"topics": [], "users": []} | case.get("declared", {})
    found = plan(saved, Cluster(present, declared, bounds, case.get("members", [])), case.get("flags", []))
    offsets = {group: [*its.values()] for group, its in found.offsets.items()}
    return {"lines": [*preview(found.sections)], "offsets": offsets}
answer([planned(case) for case in given])`;

const topic = (id: string, partitions: number, config = {}) => ({
  topics: { prices: { id, partitions, replicas: 1, config } },
});
const declaring = (options = {}) => ({ topics: [{ name: 'prices', ...options }] });
const at = (...offsets: number[]) => ({
  ...topic('old', offsets.length),
  offsets: { billing: offsets.map((offset, partition) => ['prices', partition, offset]) },
});
const reads = (...users: string[]) => ({
  rights: users.map((user) => ({
    ...{ Principal: `User:${user}`, ResourceType: 2, ResourceName: 'prices', ResourcePatternType: 3 },
    ...{ Operation: 3, PermissionType: 3, Host: '*' },
  })),
});
const quota = (name: string | null, limits: Readonly<Record<string, number>>) => ({
  quotas: [
    {
      Entity: [{ EntityType: 'user', EntityName: name }],
      Values: Object.entries(limits).map(([Key, Value]) => ({ Key, Value })),
    },
  ],
});
const [LARGE, SHORT] = [{ 'max.message.bytes': '3000000' }, { 'retention.ms': '1000' }];
const APP = { users: [{ name: 'app' }] };
const NOTHING = 'nothing to change';
const left = (things: string, line: string) => [`${things} to leave as they are: 1`, `  ${line}`, NOTHING];

const CASES: readonly (readonly [string, Case, readonly string[], object?])[] = [
  [
    'lists only the ACLs that are missing',
    { saved: reads('day', 'night'), present: reads('day', 'later') },
    ['ACLs to add: 1', '  allow User:night Read on topic prices'],
  ],
  [
    'gives a declared user no ACL',
    { saved: reads('app'), declared: APP },
    left('ACLs of declared users', 'allow User:app Read on topic prices: only in the backup'),
  ],
  [
    'removes added ACLs in an undo, but for those of declared users',
    { saved: reads('day'), present: reads('app', 'day', 'night'), declared: APP, flags: ['undo'] },
    ['ACLs to remove: 1', '  allow User:night Read on topic prices'],
  ],
  [
    'sets the saved limits of a quota, and leaves the others',
    { saved: quota('night', { a: 1 }), present: quota('night', { a: 2, b: 3 }) },
    ['quotas to change: 1', '  user night: a=1'],
  ],
  [
    'removes an added quota in an undo',
    { present: quota(null, { a: 2 }), flags: ['undo'] },
    ['quotas to change: 1', '  the default user: a=unset'],
  ],
  [
    'leaves declared quotas',
    {
      ...{ saved: quota('app', { a: 1 }), present: quota(null, { a: 2 }), flags: ['undo'] },
      declared: { ...APP, defaultQuota: { a: 2 } },
    },
    [NOTHING],
  ],
  [
    'gives a declared topic in a new cluster its partitions and configs',
    { saved: topic('old', 12, LARGE), present: topic('new', 3), declared: declaring() },
    ['topics to change: 1', '  prices: 12 partitions, max.message.bytes=3000000'],
  ],
  [
    'leaves declared partitions',
    { saved: topic('old', 12), present: topic('new', 3), declared: declaring({ partitions: 3 }) },
    left('topic settings', 'prices: 3 partitions, 12 in the backup: the code declares them'),
  ],
  [
    'sets no config that the next deploy would delete',
    { saved: topic('old', 3, LARGE), present: topic('new', 3), declared: declaring({ config: {} }) },
    left(
      'topic settings',
      'prices: max.message.bytes is unset, 3000000 in the backup: only the code sets it',
    ),
  ],
  [
    'leaves the retention of a declared topic to the code',
    { saved: topic('old', 3, SHORT), present: topic('new', 3), declared: declaring() },
    left('topic settings', 'prices: retention.ms is unset, 1000 in the backup: only the code sets it'),
  ],
  [
    'changes only harmless configs of a new topic with messages',
    { saved: topic('old', 12, { ...LARGE, ...SHORT }), present: topic('new', 3), bounds: [0, 5] },
    [
      'topics to change: 1',
      '  prices: max.message.bytes=3000000',
      'topic settings to leave as they are: 2',
      '  prices: 3 partitions, 12 in the backup: more partitions would change the partition of each key',
      '  prices: retention.ms is unset, 1000 in the backup: the change could delete messages',
    ],
  ],
  [
    'leaves the configs of the topic that was saved',
    { saved: topic('old', 3, LARGE), present: topic('old', 3) },
    left(
      'topic settings',
      'prices: max.message.bytes is unset, 3000000 in the backup: the topic keeps its own',
    ),
  ],
  [
    'reverts configs in an undo, and names the partitions that stay',
    { saved: topic('new', 3), present: topic('new', 12, LARGE), flags: ['undo'] },
    [
      'topics to change: 1',
      '  prices: max.message.bytes=unset',
      'topic settings to leave as they are: 1',
      '  prices: 12 partitions, 3 in the backup: Kafka cannot remove partitions',
    ],
  ],
  [
    'names the topics and offsets that an undo leaves',
    { present: at(7), bounds: [0, 9], flags: ['undo'] },
    [
      'offsets to leave as they are: 1',
      '  group billing on topic prices: the backup has none',
      ...left('topics', 'prices: the backup does not have it'),
    ],
  ],
  [
    'adds up how far a group is rewound',
    { saved: at(50, 20, 5), present: at(350, 220, 5), bounds: [0, 400] },
    ['offsets to rewind: 1', '  group billing on topic prices: by 500, and gets those messages again'],
    { billing: [50, 20] },
  ],
  [
    'names a group that is advanced, at most to the end',
    { saved: at(50), present: at(10), bounds: [0, 40] },
    ['offsets to advance: 1', '  group billing on topic prices: by 30, and skips those messages'],
    { billing: [40] },
  ],
  [
    'rewinds no further than the first message',
    { saved: at(5), present: at(30), bounds: [20, 40] },
    ['offsets to rewind: 1', '  group billing on topic prices: by 10, and gets those messages again'],
    { billing: [20] },
  ],
  [
    'leaves offsets on request',
    { saved: at(5), present: at(9), bounds: [0, 9], flags: ['no-offsets'] },
    [NOTHING],
  ],
  [
    'leaves a group with members',
    { saved: at(5), present: at(9), bounds: [0, 9], members: ['billing'] },
    left('offsets', 'group billing: it has members'),
  ],
  [
    'starts a group at the beginning of a new topic, in the added partitions too',
    { saved: at(900, 800), present: topic('new', 1) },
    [
      'offsets to add: 1',
      '  group billing on topic prices: not as saved, since the saved messages are gone',
      'topics to change: 1',
      '  prices: 2 partitions',
    ],
    { billing: [0, 0] },
  ],
  [
    'sets the saved offsets on request',
    { saved: at(900), flags: ['saved-offsets'] },
    ['offsets to add: 1', '  group billing on topic prices', 'topics to add: 1', '  prices'],
    { billing: [900] },
  ],
  [
    'names the offsets of partitions that are missing',
    { saved: at(0, 0), present: { ...at(0), ...topic('new', 1) }, declared: declaring({ partitions: 1 }) },
    [
      'offsets to leave as they are: 1',
      '  group billing on topic prices: only 1 partitions exist',
      ...left('topic settings', 'prices: 1 partitions, 2 in the backup: the code declares them'),
    ],
  ],
];

describe('a restore of Kafka', () => {
  const cases = CASES.map(([, each]) => each);
  let plans: readonly unknown[];

  beforeAll(() => {
    plans = python('kafka', PROGRAM, cases) as unknown[];
  });

  for (const [index, [title, , lines, offsets = {}]] of CASES.entries())
    it(title, () => {
      expect(plans[index]).toEqual({ lines, offsets });
    });
});

it.each([
  ['of a single broker gets the default', 1, {}, 3],
  ['of several brokers gets those that it had', 5, {}, 1],
  ['in a backup of an earlier release gets those that it had', null, {}, 1],
  ['gets those that the code declares', 1, { replicationFactor: 2 }, 2],
])('the replicas of a missing Kafka topic: one %s', (_, brokers, options, replicas) => {
  const program = `
from kafka_backup_plan import Cluster, plan
empty = {"topics": {}, "rights": [], "quotas": [], "offsets": {}}
answer(plan(empty | given["saved"], Cluster(empty, given["declared"], {}, []), []).new_topics)`;
  const declared = { ...declaring(options), users: [], replicationFactor: 3 };
  const saved = { ...topic('old', 4), brokers };
  expect(python('kafka', program, { saved, declared })).toMatchObject({
    prices: { partitions: 4, replicas },
  });
});
