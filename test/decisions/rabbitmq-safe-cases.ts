/** Which keys a queue gets from generated policies. The rows run against the Erlang modules and the agent. */
import { DefinitionValues } from '../../lib/rabbitmq/config/definitions';
import { BrokerFacts, ErlangTables } from './erlang-table';
import { Row } from './row';

export interface SafeCase {
  /** @default 'quorum' */
  readonly type?: 'classic' | 'stream';
  /** Arguments of the queue, without `x-`. @default none */
  readonly given?: DefinitionValues;
  /** Keys of the user's policy. @default no policy */
  readonly policy?: DefinitionValues;
  /** The keys that are added for a declared queue, besides the lifted delivery limit. */
  readonly declared: DefinitionValues;
  /** Those for a queue of a client. */
  readonly ofClient: DefinitionValues;
}

const TARGET = { 'dead-letter-exchange': 'dead' };
const BOUNDED = { 'max-length': 5 };
const REJECTS = { overflow: 'reject-publish' };
const STRATEGY = { 'dead-letter-strategy': 'at-least-once' };
const KEEPS = { ...STRATEGY, ...REJECTS };
const LIMIT = { 'delivery-limit': 20 };
const NOTHING = { declared: {}, ofClient: {} };

export const SAFE_CASES: Readonly<Record<string, SafeCase>> = {
  'a plain queue': NOTHING,
  'a target': { given: TARGET, declared: { ...KEEPS, ...LIMIT }, ofClient: KEEPS },
  'a target by a policy': { policy: TARGET, declared: { ...KEEPS, ...LIMIT }, ofClient: KEEPS },
  'a target and a limit': { given: { ...TARGET, 'delivery-limit': 3 }, declared: KEEPS, ofClient: KEEPS },
  'a target and no limit': {
    given: TARGET,
    policy: { 'delivery-limit': -1 },
    declared: KEEPS,
    ofClient: KEEPS,
  },
  'a target and a length': {
    given: { ...TARGET, ...BOUNDED },
    declared: { ...KEEPS, ...LIMIT },
    ofClient: {},
  },
  'a target and a length that rejects': {
    given: { ...TARGET, ...BOUNDED, ...REJECTS },
    declared: { ...STRATEGY, ...LIMIT },
    ofClient: STRATEGY,
  },
  'a strategy without its overflow': {
    given: { ...TARGET, ...BOUNDED },
    policy: STRATEGY,
    declared: { ...REJECTS, ...LIMIT },
    ofClient: REJECTS,
  },
  'at-most-once': {
    given: { ...TARGET, 'dead-letter-strategy': 'at-most-once' },
    declared: LIMIT,
    ofClient: {},
  },
  'a target and drop-head': {
    given: TARGET,
    policy: { overflow: 'drop-head' },
    declared: LIMIT,
    ofClient: {},
  },
  'a length': { given: BOUNDED, declared: REJECTS, ofClient: {} },
  'a size by a policy': { policy: { 'max-length-bytes': 900 }, declared: REJECTS, ofClient: {} },
  'a length and drop-head': { given: { ...BOUNDED, overflow: 'drop-head' }, ...NOTHING },
  'a classic queue': { type: 'classic', given: { ...TARGET, ...BOUNDED }, declared: REJECTS, ofClient: {} },
  'a stream': { type: 'stream', given: { 'max-length-bytes': 900 }, ...NOTHING },
};

export function argumentsOf({ type, given = {} }: SafeCase): DefinitionValues {
  const entries = Object.entries({ 'queue-type': type ?? 'quorum', ...given });
  return Object.fromEntries(entries.map(([key, value]) => [`x-${key}`, value]));
}

/** The effects of a first deploy that leaves the queue with these keys. */
function toRow(title: string, row: SafeCase, isDeclared: boolean): Row<BrokerFacts> {
  const [values, added] = [argumentsOf(row), isDeclared ? row.declared : row.ofClient];
  const queue = { vhost: '/', name: 'q', durable: true, auto_delete: false, arguments: values };
  const policies = [row.policy ?? []]
    .flat()
    .map((definition) => ({ vhost: '/', name: 'a', pattern: 'q', definition }));
  const keys = Object.entries({ ...row.policy, ...added }).map(
    ([key, value]) => `${key}=${JSON.stringify(value)}`,
  );
  const effects = [
    ...(Object.keys(added).length === 0 ? [] : [`set ${keys.sort().join(' ')}`]),
    'set_op delivery-limit=-1',
  ];
  const facts = {
    showsGenerated: true,
    queue: { type: row.type ?? 'quorum', members: 'abc', arguments: values },
    deploys: [{ policies, queues: isDeclared ? [queue] : [] }],
  } as const;
  return [`${title}, ${isDeclared ? 'declared' : 'of a client'}`, facts, 0, effects.join(', ')];
}

const ROWS: readonly Row<BrokerFacts>[] = [
  ...Object.entries(SAFE_CASES).flatMap(([title, row]) => [
    toRow(title, row, true),
    toRow(title, row, false),
  ]),
  [
    'nothing lifts the delivery limit while a node may run RabbitMQ 3',
    { showsGenerated: true, disabledFlags: ['rabbitmq_4.0.0'] },
    0,
    '',
  ],
];

export const SAFE_TABLES: ErlangTables = { 'rabbitmq_declare:declare': ROWS };
