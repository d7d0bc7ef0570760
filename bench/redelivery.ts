/** Measures the disk space that a quorum queue without a delivery limit needs for a message that returns. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Connection } from 'rabbitmq-client';
import { load } from '../scripts/load';
import { provideSeries } from '../test/e2e/support/test-images';
import { ADMINISTRATOR, Broker } from '../test/parsers/rabbitmq-broker';
import { assertNotInterrupted, BenchError, watchSignals } from './command';
import { Measurement, Part } from './report';

const SECONDS = 15;
/** How long a loop may go on in each series to see a snapshot. 4.3 takes one after up to 10 MB of log. */
const MAX_SECONDS = { '4.3': 300, '4.0': SECONDS, '3.10': SECONDS };
const LATER_MESSAGES = 10_000;
const MIB = 2 ** 20;
const BODY = Buffer.alloc(1000);
/** Limits the backlog, which would count as disk space. */
const MAX_WAITING = 100;
const POISON = 'poison';
const FILES = {
  '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management].',
  '/etc/rabbitmq/rabbitmq.conf': `default_user = ${ADMINISTRATOR.name}\ndefault_pass = ${ADMINISTRATOR.password}\n`,
};
const SNAPSHOT_INDEX = 'lists:max([0 | [element(2, Row) || Row <- ets:lookup(ra_log_snapshot_state, Id)]])';
/** Moves the write-ahead log into the folders of the queues first, and lets them delete what they can. */
const FOLDER_BYTES = `ra_log_wal:force_roll_over(ra_log_wal), timer:sleep(300),
  ra_log_segment_writer:await(ra_log_segment_writer), timer:sleep(700),
  Add = fun(File, Sum) -> Sum + filelib:file_size(File) end,
  filelib:fold_files(ra_env:server_data_dir(quorum_queues, Id), "", true, Add, 0)`;

interface Loop {
  readonly name: string;
  /** Whether the consumer closes its channel. Otherwise it requeues the message. */
  readonly crashes: boolean;
  readonly hasTraffic: boolean;
}

interface LoopResult {
  readonly redeliveries: number;
  readonly others: number;
  readonly seconds: number;
  /** Whether the queue has taken a snapshot during the loop, which lets it delete the log before that. */
  readonly isTruncated: boolean;
  readonly grownBytes: number;
  readonly leftBytes: number;
}

const LOOPS: readonly Loop[] = [
  { name: 'requeues', crashes: false, hasTraffic: false },
  { name: 'requeues, with other traffic', crashes: false, hasTraffic: true },
  { name: 'crashes', crashes: true, hasTraffic: false },
  { name: 'crashes, with other traffic', crashes: true, hasTraffic: true },
];

export async function measureRedelivery(say: (line: string) => void): Promise<Part> {
  await load('command');
  // That module exits the process on a signal, but here the broker must be removed first.
  watchSignals();
  const measurements: Measurement[] = [];
  const programs: string[] = [];
  const remarks: string[] = [];
  for (const [series, maxSeconds] of Object.entries(MAX_SECONDS)) {
    const options = ['--env=RABBITMQ_NODENAME=rabbit@mq-1'];
    const broker = await Broker.start('mq-1', FILES, options, await provideSeries(series));
    const { name: username, password } = ADMINISTRATOR;
    const connection = new Connection({ hosts: [`${broker.address}:5672`], username, password });
    try {
      programs.push(`RabbitMQ ${await broker.evaluate('fun(_) -> rabbit_misc:version() end')}`);
      for (const loop of LOOPS) {
        const what = `${series}: ${loop.name}`;
        // Series 3 has no limit by default, and would take -1 for one.
        const limit = series.startsWith('3.') ? {} : { 'x-delivery-limit': -1 };
        const result = await measureLoop(broker, connection, loop, limit, maxSeconds);
        const { redeliveries, others, seconds, isTruncated, grownBytes, leftBytes } = result;
        const remark = `${what}: ${redeliveries} redeliveries and ${others} other messages in ${seconds.toFixed(0)} s`;
        remarks.push(remark);
        say(`  ${remark}`);
        measurements.push({ what: `${what}: grown`, unit: 'MiB', values: [grownBytes / MIB] });
        if (isTruncated) continue;
        measurements.push(
          { what: `${what}: per redelivery`, unit: 'bytes', values: [grownBytes / redeliveries] },
          { what: `${what}: per hour`, unit: 'MiB', values: [(grownBytes / MIB) * (3600 / seconds)] },
          { what: `${what}: afterwards`, unit: 'MiB', values: [Math.max(0, leftBytes) / MIB] },
        );
      }
    } finally {
      connection.unsafeDestroy();
      await broker.remove();
    }
  }
  const method = [
    `On one broker, a consumer returns a message of 1 kB to a quorum queue without a delivery limit, as fast as it can, for at least ${SECONDS} s.`,
    'It requeues the message, or crashes by closing its channel. With other traffic, four consumers also acknowledge other messages of 1 kB.',
    "The figures are the growth of one replica's folder, without the write-ahead log, which has a fixed limit.",
    'A loop does not grow if the queue truncates its log meanwhile. Otherwise its growth is extrapolated to an hour.',
    'RabbitMQ 4.3 truncates after up to 10 MB of log, so a rate for it is an upper bound, from a loop that wrote less.',
    `"Afterwards" is what remains once the message has been acknowledged, and ${LATER_MESSAGES.toLocaleString('en-US')} empty ones have passed.`,
  ];
  return { title: 'Redelivery', method, programs, measurements, figures: [], remarks };
}

async function measureLoop(
  broker: Broker,
  connection: Connection,
  loop: Loop,
  limit: object,
  maxSeconds: number,
): Promise<LoopResult> {
  const queue = loop.name;
  const publisher = await connection.acquire();
  await publisher.confirmSelect();
  await publisher.queueDeclare({ queue, durable: true, arguments: { 'x-queue-type': 'quorum', ...limit } });
  let isLooping = true;
  const publish = (type = 'ordinary'): Promise<void> =>
    publisher.basicPublish({ routingKey: queue, durable: true, type }, isLooping ? BODY : Buffer.alloc(0));
  const counts = { published: 0, others: 0, redeliveries: 0 };
  let failure: unknown;
  const consume = async (): Promise<void> => {
    const channel = await connection.acquire();
    await channel.basicQos({ prefetchCount: isLooping ? 1 : MAX_WAITING });
    await channel.basicConsume({ queue }, ({ type, deliveryTag }) => {
      if (type !== POISON || !isLooping) {
        counts.others += Number(type !== POISON);
        channel.basicAck({ deliveryTag });
        return;
      }
      counts.redeliveries++;
      if (!loop.crashes) channel.basicNack({ deliveryTag, requeue: true });
      else
        channel
          .close()
          .then(consume)
          .catch((error: unknown) => (failure = error));
    });
  };
  const sendWhile = async (goesOn: () => boolean, hasTraffic: boolean): Promise<void> => {
    while (goesOn()) {
      assertNotInterrupted();
      if (failure !== undefined) throw new BenchError('a consumer has failed', { cause: failure });
      const count = hasTraffic ? MAX_WAITING - (counts.published - counts.others) : 0;
      counts.published += count;
      await Promise.all([sleep(5), ...Array.from({ length: count }, () => publish())]);
    }
  };
  const before = await askQueue(broker, queue, FOLDER_BYTES);
  await publish(POISON);
  await Promise.all(Array.from({ length: loop.hasTraffic ? 4 : 1 }, consume));
  const began = Date.now();
  let [seconds, isTruncated] = [0, false];
  while (!isTruncated && seconds < maxSeconds) {
    const end = Date.now() + 1000 * SECONDS;
    await sendWhile(() => Date.now() < end, loop.hasTraffic);
    isTruncated = (await askQueue(broker, queue, SNAPSHOT_INDEX)) > MAX_WAITING;
    seconds = (Date.now() - began) / 1000;
  }
  const { redeliveries, others } = counts;
  const grownBytes = (await askQueue(broker, queue, FOLDER_BYTES)) - before;
  isLooping = false;
  await consume();
  await sendWhile(() => counts.others < others + LATER_MESSAGES, true);
  const leftBytes = (await askQueue(broker, queue, FOLDER_BYTES)) - before;
  return { redeliveries, others, seconds, isTruncated, grownBytes, leftBytes };
}

/** Evaluates Erlang `expressions` to an integer. `Id` is the name that Raft has for the queue. */
async function askQueue(broker: Broker, queue: string, expressions: string): Promise<number> {
  const answer = await broker.evaluate(`fun(_) ->
    {ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"${queue}">>)),
    Id = ra_directory:uid_of(quorum_queues, element(1, amqqueue:get_pid(Queue))),
    integer_to_list(begin ${expressions} end)
  end`);
  return Number(answer);
}
