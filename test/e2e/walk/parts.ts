/** What the random walk needs to know of each product, besides its contract row. */
import { must, run } from '../../../scripts/command';
import { Product } from '../contract/rows';

/** What a rotation restarts. It decides how many lines of output the rotation has. */
type Interruption = 'none' | 'rolling restart' | 'full stop';

/** A product's part in the walk. */
export interface Part {
  readonly subnet: string;
  /** The number of disturbed steps in a run. */
  readonly steps: number;
  /** Props besides those of the row. @default none */
  readonly props?: object;
  /** The props of the larger cluster. */
  readonly grown: { readonly hosts: number } | { readonly groups: number };
  /** All secrets that `rotate` lists, by the last part of their names. */
  readonly secrets: Readonly<Record<string, Interruption>>;
  /** The lines of work that a change of users prints before its last one. @default 5 */
  readonly declarationLines?: number;
  /** The containers that die with a host, as suffixes of its name. The first one has the setting. */
  readonly servers: readonly [string, ...string[]];
  readonly isLeader: (host: string) => Promise<boolean>;
  /** Whether all clients must use TLS once the servers have it. @default false */
  readonly requiresTls?: boolean;
  /** Whether it shrinks only after consumers have read everything. @default false */
  readonly shrinksWhenConsumed?: boolean;
}

const BIN = '/opt/brokers/bin';
const LEADS_ORDERS = `{ok, Queue} = rabbit_amqqueue:lookup({resource, <<"/">>, queue, <<"orders">>}),
  {Name, _} = amqqueue:get_pid(Queue),
  ra_leaderboard:lookup_leader(Name) =:= {Name, node()}.`;

async function leads(container: string, product: Product): Promise<boolean> {
  return (await run('docker', ['exec', container, `${BIN}/${product}-node`, 'leads'])).code === 0;
}

export const PARTS: Readonly<Record<Product, Part>> = {
  valkey: {
    subnet: '172.31.121.0/24',
    steps: 20,
    grown: { hosts: 5 },
    secrets: {
      'administrator-password': 'none',
      'inner-password': 'full stop',
      'probe-password': 'none',
      'statistics-password': 'none',
      'user-passwords': 'none',
    },
    declarationLines: 12,
    servers: ['-server', '-sentinel'],
    isLeader: (host) => leads(`${host}-server`, 'valkey'),
  },
  zookeeper: {
    subnet: '172.31.122.0/24',
    steps: 8,
    grown: { hosts: 5 },
    secrets: {
      'administrator-password': 'rolling restart',
      'inner-password': 'full stop',
      'user-passwords': 'rolling restart',
    },
    declarationLines: 8,
    servers: [''],
    isLeader: (host) => leads(host, 'zookeeper'),
  },
  rabbitmq: {
    subnet: '172.31.123.0/24',
    steps: 20,
    grown: { hosts: 5 },
    secrets: {
      'administrator-password': 'none',
      'erlang-cookie': 'full stop',
      'statistics-password': 'none',
      'user-passwords': 'none',
    },
    declarationLines: 8,
    servers: [''],
    isLeader: async (host) =>
      (await must('docker', 'exec', host, `${BIN}/rabbitmq-eval`, LEADS_ORDERS)) === 'true',
  },
  kafka: {
    subnet: '172.31.124.0/24',
    steps: 8,
    props: { rebalance: true },
    grown: { hosts: 4 },
    secrets: { 'administrator-password': 'none', 'inner-password': 'full stop', 'user-passwords': 'none' },
    servers: ['-broker', '-controller'],
    isLeader: (host) => leads(`${host}-controller`, 'kafka'),
    requiresTls: true,
  },
  rocketmq: {
    subnet: '172.31.125.0/24',
    steps: 8,
    grown: { groups: 2 },
    secrets: {
      'administrator-password': 'none',
      'inner-password': 'rolling restart',
      'user-passwords': 'none',
    },
    // The proxy stays, because the client knows only one.
    servers: ['-broker-a', '-broker-b', '-name-server'],
    isLeader: (host) => leads(`${host}-broker-a`, 'rocketmq'),
    shrinksWhenConsumed: true,
  },
};
