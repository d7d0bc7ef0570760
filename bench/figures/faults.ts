/** Renders the runs of the fault checker, product by product. */
import { CUT_SECONDS } from '../../test/e2e/checker/network-cut';
import { FaultRun, FaultWaits } from './results';
import { renderTable } from './table';

interface ProductRuns {
  readonly title: string;
  readonly note: string;
  /** The settings of each architecture that the checker can run. The first has the defaults. */
  readonly runs: Readonly<Record<string, string>>;
}

export const PRODUCTS: readonly ProductRuns[] = [
  {
    title: 'RabbitMQ',
    note: 'Clients connect through an HAProxy pair where the run has one. A disk alarm lasts for up to 5 s.',
    runs: {
      quorum: 'A quorum queue on three nodes',
      ordinary: 'A classic queue, whose node is its "home"',
      single: 'One node',
      warren: 'A warren with independent stores',
      'warren-moving-store': 'A warren with a moving store',
      shovel: 'A shovel between two sites',
      federation: 'Three federated sites',
      mirrored: 'A mirrored queue',
      'ram-nodes': 'A classic queue on a RAM node',
    },
  },
  {
    title: 'RocketMQ',
    note:
      'The publisher uses only one broker group. Normally, other groups take over. The twelve Java servers ' +
      'overloaded the machine, which lengthens each wait.',
    runs: {
      rocketmq: 'Elected masters',
      'rocketmq-2m-2s': "Two hosts, `replication: 'async'`",
      'rocketmq-2m-2s-sync': "Two hosts, `replication: 'sync'`",
    },
  },
  {
    title: 'Kafka',
    note: 'The clients have the settings that `connect` prints. One publisher sends transactions.',
    runs: { kafka: 'Three brokers', 'kafka-fast': "`timeouts: 'fast'`" },
  },
  {
    title: 'ZooKeeper',
    note: 'The waits include those of clients that keep a session of 4 s.',
    runs: { zookeeper: 'Three servers' },
  },
  {
    title: 'Valkey',
    note:
      'The waits include those of clients that ask the sentinels. Without `WAIT`, an isolated primary ' +
      'acknowledges writes that are then lost. In a stall its process wakes up during its failover, and in a ' +
      'freeze its whole container, which `valkey-wait` leaves out.',
    runs: {
      valkey: 'Writes without `WAIT`',
      'valkey-wait': '`WAIT 1`',
      'valkey-wait-all': '`WAIT 2`',
    },
  },
];

const INTRODUCTION = `## Faults

\`npm run check -- --only RUN\` sends numbered messages to a cluster on Docker, and injects one fault after another.
"Kill" is \`SIGKILL\`, "stop" is a clean stop, and "pause" freezes a process. "Cut off" isolates a host for ${CUT_SECONDS} s. The
checker undoes each fault, and a wait is a client's longest gap between two messages. Each fault occurred only as often
as the table says, so small differences are noise. A second cluster on the machine can make restarts four times as long.`;

/** @throws Error if a product has no run with default settings */
export function renderFaults(runs: readonly FaultRun[]): string {
  return [INTRODUCTION, ...PRODUCTS.map((product) => renderProduct(product, runs))].join('\n\n');
}

function renderProduct({ title, note, runs: settings }: ProductRuns, all: readonly FaultRun[]): string {
  const names = Object.keys(settings);
  const runs = names.flatMap((name) => all.filter(({ architecture }) => architecture === name));
  const [main, ...others] = runs;
  if (main === undefined || main.architecture !== names[0])
    throw new Error(`${title} has no run with default settings: run the checker for ${names[0]}`);
  const unmeasured = names.filter((name) => !runs.some(({ architecture }) => architecture === name));
  const hasConsumers = main.faults.some(({ consumerSeconds }) => consumerSeconds !== undefined);
  return [
    `### ${title}`,
    renderTable(
      ['Run', 'Settings', 'Measured', 'Minutes', 'Confirmed', 'Lost'],
      runs.map((run) => [
        `\`${run.architecture}\``,
        settings[run.architecture] ?? '',
        `${run.date}, ${run.programs.join(', ')}`,
        run.minutes.toFixed(1),
        run.confirmed.toLocaleString('en-US'),
        `**${run.lost}**`,
      ]),
    ),
    `${note} With the default settings of \`${main.architecture}\`:`,
    renderTable(
      ['Fault', 'Times', 'Publishers waited', ...(hasConsumers ? ['Consumers waited'] : [])],
      sortByWait(main.faults).map(({ fault, times, publisherSeconds, consumerSeconds }) => [
        fault,
        String(times),
        formatSeconds(publisherSeconds),
        ...(hasConsumers ? [consumerSeconds === undefined ? '' : formatSeconds(consumerSeconds)] : []),
      ]),
    ),
    ...(others.length === 0
      ? []
      : ['In the other runs, publishers waited:', others.map(listWaits).join('\n')]),
    ...runs.flatMap(({ architecture, violations }) =>
      violations.map((violation) => `**Missed** in \`${architecture}\`: ${violation}.`),
    ),
    ...(unmeasured.length === 0 ? [] : [`Not measured: \`${unmeasured.join('`, `')}\`.`]),
  ].join('\n\n');
}

function listWaits({ architecture, faults }: FaultRun): string {
  const waits = sortByWait(faults).map((each) => `${each.fault} ${formatSeconds(each.publisherSeconds)}`);
  return `- \`${architecture}\`: ${waits.join('; ')}`;
}

function sortByWait(faults: readonly FaultWaits[]): readonly FaultWaits[] {
  return faults.toSorted((one, other) => one.publisherSeconds - other.publisherSeconds);
}

function formatSeconds(seconds: number): string {
  return `${seconds.toFixed(seconds < 9.95 ? 1 : 0)} s`;
}
