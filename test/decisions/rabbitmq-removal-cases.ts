/** What a deploy deletes in the broker. rabbitmq-removal.test.ts checks that the constructs render these policies. */
import { BrokerFacts, ErlangTables } from './erlang-table';

const NOTHING = { vhosts: [], queues: [] };
const EXCHANGE = { type: 'topic', durable: true, auto_delete: false, internal: false, arguments: {} };
const defineData = (policy: object) => ({
  vhosts: [{ name: 'shop', ...policy }],
  queues: [{ vhost: 'shop', name: 'jobs', ...policy }],
  exchanges: [{ vhost: 'shop', name: 'events', ...EXCHANGE, ...policy }],
});
const UNSET = defineData({});
const DELETE = defineData({ removalPolicy: 'delete' });

/** The first user is the administrator. */
const withUsers = ({ vhosts }: { vhosts: object[] }, ...names: string[]): object => ({
  vhosts,
  users: names.map((name) => ({ name, tags: [] })),
  permissions: vhosts.flatMap(() =>
    names.map((user) => ({ user, vhost: 'shop', configure: '', write: '', read: '' })),
  ),
});

const deploy = (...deploys: object[]): BrokerFacts => ({ deploys });
const ofStack = (stack: string, { queues }: { queues: object[] }): object => ({
  owner: { id: stack, stack },
  queues,
});
const NO_TEAM = ofStack('team', NOTHING);
const BEYOND_BACKUP = deploy(
  { ...withUsers(NOTHING, 'admin', 'shop'), ...DELETE },
  withUsers(NOTHING, 'admin'),
);
const MOVED = { ...NOTHING, otherStacks: { team: [{ path: ['queues', 'shop', 'jobs'] }] } };
const SHOP = withUsers(UNSET, 'admin', 'shop');
const CONNECTED = { connected: ['admin', 'shop'] };
/** The user `shop` is declared without permissions, and was given some by hand. */
const GRANTED = { ...deploy({ ...SHOP, permissions: [] }), byHand: withUsers(UNSET, 'shop') };
const withUri = (password: string): object => ({
  parameters: [
    { component: 'federation-upstream', vhost: '/', name: 'far', value: { uri: `amqp://u:${password}@h` } },
  ],
});
const ALL = 'delete events, delete jobs, delete shop';
const ACCESS = 'clear_permissions shop, delete_user shop';

/** All policies match the queue, and the first by name applies. */
const withPolicies = (byName: Readonly<Record<string, object>>): object => ({
  policies: Object.entries(byName).map(([name, definition]) => ({
    vhost: '/',
    name,
    pattern: '',
    definition,
  })),
});
const change = (...steps: Readonly<Record<string, object>>[]): BrokerFacts => ({
  queue: { type: 'quorum', members: 'abc' },
  deploys: steps.map(withPolicies),
});
const PLAIN = withPolicies({ a: {} });
const LIMIT = { 'max-length': 5 };
const AGE = { 'max-age': '5D' };
const DEAD_LETTERS = { 'dead-letter-exchange': 'dead' };

export const REMOVAL_CASES: ErlangTables = {
  'rabbitmq_declare:declare': [
    [
      'data is kept by default',
      deploy(UNSET, NOTHING),
      0,
      '',
      'jobs in vhost shop was removed from the code, but is kept',
    ],
    ['it is deleted with delete', deploy(DELETE, NOTHING), 0, ALL, 'deleted queue jobs'],
    ['not while it is declared', deploy(DELETE, DELETE), 0, ''],
    ['the policy can be added later', deploy(UNSET, DELETE, NOTHING), 0, ALL],
    ['and reverted', deploy(DELETE, UNSET, NOTHING), 0, ''],
    ['an object that a client creates again is kept', deploy(DELETE, NOTHING, NOTHING), 0, ''],
    ['a failed deletion fails the deploy', { ...deploy(DELETE, NOTHING), failing: 'delete' }, 2, ''],
    [
      'an application loses only its access',
      deploy(withUsers(UNSET, 'admin', 'shop'), withUsers(NOTHING, 'admin')),
      0,
      ACCESS,
    ],
    [
      'a removed user is disconnected',
      { ...deploy(withUsers(NOTHING, 'admin', 'shop'), withUsers(NOTHING, 'admin')), ...CONNECTED },
      0,
      'delete_user shop, close shop',
    ],
    ['a permission that was given by hand is kept', GRANTED, 0, '', 'is not declared, but is kept'],
    [
      'a crash prints no stack trace',
      { ...deploy(SHOP), failing: 'all_definitions' },
      69,
      '',
      'Error: badarg\n',
    ],
    [
      'with delete, its vhost goes last',
      deploy(withUsers(DELETE, 'admin', 'shop'), withUsers(NOTHING, 'admin')),
      0,
      `${ACCESS}, delete shop`,
    ],
    [
      'a queue stays for a stack that is not deployed yet',
      deploy(DELETE, MOVED),
      0,
      'delete events',
      'is kept for stack team',
    ],
    ['and if it never is', deploy(DELETE, MOVED, NOTHING), 0, '', 'but is kept'],
    [
      'it stays for a stack of an earlier release',
      { ...deploy(DELETE, NOTHING), records: { cdktf_brokers_managed: JSON.stringify(MOVED.otherStacks) } },
      0,
      'delete events',
    ],
    [
      'it stays if a record is unreadable',
      { ...deploy(DELETE, NOTHING), records: { cdktf_brokers_declared_x: '?' } },
      2,
      '',
      'cannot be read',
    ],
    [
      'or one of the management API',
      { ...deploy(DELETE, NOTHING), records: { cdktf_brokers_managed_x: '?' } },
      2,
      '',
      'cannot be read',
    ],
    ['data from before the record is kept', { ...deploy(NOTHING), previous: DELETE }, 0, '', 'but is kept'],
    ['a policy may set a limit', change({ a: {} }, { a: LIMIT }), 0, ''],
    ['so may a new one', change({ b: {} }, { a: LIMIT, b: {} }), 0, ''],
    ['it may not lose its dead letters', change({ a: DEAD_LETTERS }, { a: {} }), 3, '', 'would lose a key'],
    ['unless it is removed whole', change({ a: DEAD_LETTERS }, {}), 0, 'delete a'],
    ['and no limit remains', change({ a: { ...DEAD_LETTERS, ...LIMIT }, b: LIMIT }, { b: LIMIT }), 3, ''],
    [
      'it may not lose reject-publish',
      change({ a: { ...LIMIT, overflow: 'reject-publish' } }, { a: LIMIT }),
      3,
      '',
    ],
    ['or at-least-once', change({ a: { 'dead-letter-strategy': 'at-least-once' } }, { a: {} }), 3, ''],
    ['it may lose a delivery limit', change({ a: { 'delivery-limit': -1 } }, {}), 0, 'delete a'],
    ['or the default overflow', change({ a: { ...LIMIT, overflow: 'drop-head' } }, { a: LIMIT }), 0, ''],
    [
      "an unchanged file may not revert another stack's dead letters",
      {
        ...change(),
        ...deploy(
          PLAIN,
          { ...NO_TEAM, ...PLAIN },
          { ...NO_TEAM, ...withPolicies({ a: DEAD_LETTERS }) },
          PLAIN,
        ),
      },
      3,
      '',
      'would lose a key',
    ],
    [
      'its removal may not expose a lower age',
      change({ a: { 'max-age': '10D' }, b: AGE }, { b: AGE }),
      3,
      '',
    ],
    [
      'its removal may not expose a limit',
      change({ a: {}, b: LIMIT }, { b: LIMIT }),
      3,
      '',
      'from another policy',
    ],
    [
      'unless that is no lower',
      change({ a: { ...LIMIT, ...AGE }, b: { ...LIMIT, ...AGE } }, { b: { ...LIMIT, ...AGE } }),
      0,
      'delete a',
    ],
    [
      "another stack's queue stays, with its vhost",
      deploy(DELETE, ofStack('team', UNSET), NOTHING),
      0,
      'delete events',
    ],
  ],
  'rabbitmq_declare:repair': [
    ['it revokes a permission that was given by hand', GRANTED, 0, 'clear_permissions shop'],
    ['and closes its connections', { ...GRANTED, ...CONNECTED }, 0, 'clear_permissions shop, close shop'],
  ],
  'rabbitmq_drift:drift': [
    [
      'it shows no URI',
      { ...deploy(withUri('new')), byHand: withUri('old') },
      0,
      '',
      'uri may be secret, and is not shown',
    ],
  ],
  'rabbitmq_stack:stack declare file': [
    ['data is kept by default', deploy(ofStack('team', UNSET), NO_TEAM), 0, '', 'but is kept'],
    ['it is deleted with delete', deploy(ofStack('team', DELETE), NO_TEAM), 0, 'delete jobs'],
    ['not by another stack', deploy(ofStack('team', DELETE), ofStack('other', NOTHING)), 0, ''],
    [
      'not while another stack has it',
      deploy(ofStack('team', DELETE), ofStack('other', UNSET), NO_TEAM),
      0,
      '',
    ],
  ],
  'rabbitmq_stack:stack destroy file': [
    ['data is kept by default', deploy(ofStack('team', UNSET), NO_TEAM), 0, ''],
    ['it is deleted with delete', deploy(ofStack('team', DELETE), NO_TEAM), 0, 'delete jobs'],
    ['only once', deploy(ofStack('team', DELETE), NO_TEAM, NO_TEAM), 0, ''],
    [
      'a policy that keeps messages stays',
      {
        ...change(),
        ...deploy({ ...NO_TEAM, ...withPolicies({ a: { ...LIMIT, ...DEAD_LETTERS } }) }, NO_TEAM),
        queue: { type: 'quorum', members: 'abc', arguments: { 'x-max-length': 9 } },
      },
      0,
      '',
      'policies of this stack are kept',
    ],
  ],
  'rabbitmq_import:import restore file 0': [['a restore deletes nothing', BEYOND_BACKUP, 0, '']],
  'rabbitmq_import:import restore file 0 undo': [
    ['an undo deletes no data', BEYOND_BACKUP, 0, 'delete_user shop'],
  ],
};
