import { afterAll, beforeAll, expect, it } from 'vitest';
import { must } from '../../../scripts/command';
import type { WatchedKafkaSettings } from '../apps/watched-kafka';
import { kafkaTool } from '../kafka/administration';
import { holdDisk } from '../kafka/checked';
import { administratorOf, appOf, KafkaAccess } from '../kafka/client-process';
import { containers } from '../support/containers';
import { kafkaClient, roundTrip } from '../traffic/kafka';
import { expectJsonLogs, expectOneRoll, kill } from './java-servers';
import { Watched } from './watched';

const PREFIX = 'e2e-watched-kafka';
const CLUSTER = `${PREFIX}-kafka`;
const broker = (number: number): string => `${CLUSTER}-${number}-broker`;
const controller = (number: number): string => `${CLUSTER}-${number}-controller`;
const SERVERS = [1, 2, 3].flatMap((number) => [broker(number), controller(number)]);
/** A client may give its group any name. */
const GROUP = 'billing "a\\b" {{ $value }} 订单';
const HEAP_MIB = 256;

const watched = new Watched<WatchedKafkaSettings>(
  { prefix: PREFIX, subnet: '172.27.141.0/24', isWatched: false, consumerLag: 50 },
  'watched-kafka',
);
let access: KafkaAccess;

beforeAll(async () => {
  await watched.mustApply();
  await holdDisk(broker(1));
  access = await watched.outputs<KafkaAccess>();
});

afterAll(() => watched.remove());

it('rolls once for watch, and loses nothing', async () => {
  await expectOneRoll(watched, kafkaClient(appOf(access), 'orders'), SERVERS);
  await watched.calm();
  await expectJsonLogs(SERVERS);
});

it('has data in every panel', async () => {
  expect(await roundTrip(appOf(access), 'invoices', { group: GROUP })).toEqual({ sent: 6, read: 6 });
  await watched.expectDashboard(CLUSTER);
});

it('tells of a consumer group that stays behind, whose lag one broker computes', async () => {
  await roundTrip(appOf(access), 'invoices', { count: 60 });
  expect((await watched.fires('ConsumerLag')).annotations['summary']).toBe(
    `Consumer group ${GROUP} is 60 messages behind on topic invoices`,
  );
  expect(await watched.query('brokers_kafka_consumer_lag')).toHaveLength(1);
});

it('takes another threshold without a touch of the brokers', async () => {
  const before = await containers(SERVERS);
  expect(await watched.toldOf({ consumerLag: 61 })).not.toContain(`${CLUSTER}-`);
  expect(await containers(SERVERS)).toEqual(before);
  await watched.calm();
});

it('tells of a full disk', async () => {
  const filler = '/var/lib/kafka/filler';
  const fill = `fallocate -l $(($(df -Pk /var/lib/kafka | awk 'NR == 2 { print $4 }') - 24 * 1024))K ${filler}`;
  await must('docker', 'exec', broker(1), 'sh', '-c', fill);
  expect((await watched.fires('WritesStopped')).labels['host']).toBe(`${CLUSTER}-1`);
  expect((await roundTrip(appOf(access), 'orders')).error).toMatch(/Authorization/);
  await must('docker', 'exec', broker(1), 'rm', filler);
});

it('tells of a heap that a cleaner fills, and of the partitions of a dead broker', async () => {
  const old = `jvm_memory_pool_used_bytes{pool="G1 Old Gen",host="${CLUSTER}-2",service="broker"}`;
  const value = (await watched.query(old))[0]?.value ?? NaN;
  // The cleaner has a quarter of the heap so far.
  const buffer = Math.round(HEAP_MIB * 2 ** 20 * (0.86 + 0.25) - value);
  const entity = ['--entity-type=brokers', '--entity-name=2'];
  const config = `--add-config=log.cleaner.dedupe.buffer.size=${buffer}`;
  await kafkaTool(administratorOf(access), 'ConfigCommand', '--alter', ...entity, config);
  await kill(broker(3));

  expect((await watched.fires('PartitionWithoutLeader')).annotations['summary']).toMatch(/: 1$/);
  expect((await watched.fires('PartitionStalled')).annotations['summary']).toMatch(/: 3$/);
  expect((await watched.fires('PartitionUnderReplicated')).labels['role']).toBe('consequence');
  expect((await watched.fires('HeapLow')).labels).toMatchObject({ host: `${CLUSTER}-2`, service: 'broker' });
});

it('shows no secret', () => watched.expectNoSecrets());

it('tells that no controller is active', async () => {
  await kill(controller(1), controller(2));
  expect((await watched.fires('NoActiveController')).labels['severity']).toBe('critical');
});
