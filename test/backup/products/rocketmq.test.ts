import { python } from './python';

interface Case {
  readonly saved?: object;
  readonly present?: object;
  readonly declared?: object;
  /**
   * The number of messages that every queue has from before the backup.
   * @default 0
   */
  readonly stored?: number;
  readonly flags?: readonly string[];
}

const PROGRAM = `
from restore_report import preview
from rocketmq_backup_plan import Cluster, plan
def planned(case):
    empty = {"topics": {}, "groups": {}, "users": {}, "offsets": {"broker-a": {}}}
    declared = {"topics": [], "consumerGroups": [], "users": []} | case.get("declared", {})
    stored = case.get("stored", 0)
    cluster = Cluster(empty | case.get("present", {}), declared, lambda _: stored > 0, lambda _: stored)
    return [*preview(plan(empty | case.get("saved", {}), cluster, case.get("flags", [])).sections)]
answer([planned(case) for case in given])`;

const topic = (queues: number, attributes = {}) => ({
  topics: { orders: { topicName: 'orders', readQueueNums: queues, writeQueueNums: queues, attributes } },
});
const group = (retryMaxTimes: number) => ({ groups: { billing: { groupName: 'billing', retryMaxTimes } } });
const at = (offset: number, brokers = 'broker-a') => ({
  ...{ ...topic(1), ...group(16) },
  offsets: { [brokers]: { 'orders@billing': { 0: offset } } },
});
const user = (password: string, rules: Readonly<Record<string, string>> = {}) => ({
  users: {
    night: {
      info: { username: 'night', password, userType: 'Normal' },
      rules: Object.fromEntries(
        Object.entries(rules).map(([name, action]) => [`Topic:${name}`, [[action], 'Allow', []]]),
      ),
    },
  },
});
const NOTHING = 'nothing to change';

const CASES: readonly (readonly [string, Case, readonly string[]])[] = [
  [
    'lists a missing user with its ACLs',
    { saved: user('secret', { orders: 'Pub' }) },
    ['users to add: 1', '  night (Normal)', 'ACLs to add: 1', '  allow user night Pub on Topic:orders'],
  ],
  [
    'lists what it replaces, without a password',
    { saved: user('old', { a: 'Pub', b: 'Pub' }), present: user('new', { a: 'Pub', b: 'Sub', c: 'Sub' }) },
    [
      ...['users to replace: 1', '  night: password'],
      ...['ACLs to replace: 1', '  allow user night Pub on Topic:b'],
      ...['ACLs to remove: 1', '  allow user night Sub on Topic:c'],
    ],
  ],
  ['leaves a later user', { present: user('new') }, [NOTHING]],
  [
    'removes an added user in an undo',
    { present: user('new'), flags: ['undo'] },
    ['users to remove: 1', '  night'],
  ],
  [
    'leaves a declared user, in an undo too',
    { saved: user('old'), present: user('new'), declared: { users: [{ name: 'night' }] }, flags: ['undo'] },
    [NOTHING],
  ],
  [
    'gives an unused topic its queues and type',
    {
      saved: topic(16, { 'message.type': 'FIFO' }),
      present: topic(8),
      declared: { topics: [{ name: 'orders' }] },
    },
    ['topics to change: 1', '  orders: message.type=FIFO, readQueueNums=16, writeQueueNums=16'],
  ],
  [
    'takes no queue from consumers',
    { saved: topic(2), present: topic(8) },
    [
      ...['topics to change: 1', '  orders: writeQueueNums=2', 'topic settings to leave as they are: 1'],
      '  orders: readQueueNums is 8, 2 in the backup: delayed messages may be due in the other queues',
    ],
  ],
  [
    'leaves what the code declares, and a topic with messages',
    {
      ...{ saved: topic(16, { 'message.type': 'FIFO' }), present: topic(8), stored: 1 },
      declared: { topics: [{ name: 'orders', writeQueues: 8 }] },
    },
    [
      'topic settings to leave as they are: 3',
      '  orders: message.type is NORMAL, FIFO in the backup: the topic is in use',
      '  orders: readQueueNums is 8, 16 in the backup: the code declares it',
      '  orders: writeQueueNums is 8, 16 in the backup: the code declares it',
      NOTHING,
    ],
  ],
  [
    'gives an unused group its settings',
    { saved: group(7), present: group(16) },
    ['consumer groups to change: 1', '  billing: retryMaxTimes=7'],
  ],
  [
    'leaves the settings of a group with offsets',
    { saved: group(7), present: at(1) },
    [
      'consumer group settings to leave as they are: 1',
      '  billing: retryMaxTimes is 16, 7 in the backup: the group is in use',
      NOTHING,
    ],
  ],
  [
    'lists how far a group is rewound',
    { saved: at(50), present: at(550), stored: 60 },
    ['offsets to rewind: 1', '  group billing on topic orders: by 500, and gets those messages again'],
  ],
  [
    'lets no group skip a message that came after the backup',
    { saved: at(50), present: { ...topic(1), ...group(16) } },
    ['offsets to add: 1', '  group billing on topic orders: not as saved, since the saved messages are gone'],
  ],
  [
    'rewinds the broker groups and queues that were added since the backup',
    {
      saved: at(0),
      present: {
        ...at(0),
        ...topic(2),
        offsets: {
          'broker-a': { 'orders@billing': { 0: 1, 1: 20 } },
          'broker-b': { 'orders@billing': { 0: 300 } },
        },
      },
      declared: { topics: [{ name: 'orders', writeQueues: 2 }] },
    },
    [
      ...['offsets to rewind: 1', '  group billing on topic orders: by 321, and gets those messages again'],
      ...['offsets to add: 1', '  group billing on topic orders', 'topic settings to leave as they are: 2'],
      '  orders: readQueueNums is 2, 1 in the backup: the code declares it',
      '  orders: writeQueueNums is 2, 1 in the backup: the code declares it',
    ],
  ],
  [
    'rewinds a queue without a saved offset only to the time of the backup',
    { saved: at(5, 'broker-b'), present: at(70), stored: 60 },
    [
      ...['offsets to rewind: 1', '  group billing on topic orders: by 10, and gets those messages again'],
      ...['offsets to leave as they are: 1', '  group billing on topic orders: this cluster has no broker-b'],
    ],
  ],
  [
    'sets the saved offsets on request',
    { saved: at(50), present: at(0), flags: ['saved-offsets'] },
    ['offsets to advance: 1', '  group billing on topic orders: by 50, and skips those messages'],
  ],
  [
    'leaves offsets on request',
    { saved: at(5), present: at(9), stored: 9, flags: ['no-offsets'] },
    [NOTHING],
  ],
  [
    'names the offsets of a broker group that is missing',
    { saved: at(5, 'broker-b'), present: at(9), stored: 9 },
    [
      'offsets to leave as they are: 1',
      '  group billing on topic orders: this cluster has no broker-b',
      NOTHING,
    ],
  ],
  [
    'names all that an undo leaves',
    { present: at(9), flags: ['undo'] },
    [
      ...['offsets to leave as they are: 1', '  group billing on topic orders: the backup has none'],
      ...['topics to leave as they are: 1', '  orders: the backup does not have it'],
      ...['consumer groups to leave as they are: 1', '  billing: the backup does not have it', NOTHING],
    ],
  ],
];

describe('a restore of RocketMQ', () => {
  const cases = CASES.map(([, each]) => each);
  let previews: readonly unknown[];

  beforeAll(() => {
    previews = python('rocketmq', PROGRAM, cases) as unknown[];
  });

  for (const [index, [title, , lines]] of CASES.entries())
    it(title, () => {
      expect(previews[index]).toEqual(lines);
    });
});
