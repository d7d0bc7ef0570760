import { setTimeout as pauseFor } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { buildFrugalImage, FEW_PARTITIONS } from '../../test/e2e/kafka/frugal-servers';
import { apart, hold } from '../../test/e2e/monitoring/faults';
import { awaitAdvice } from '../../test/e2e/recovery/advised';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { KafkaAdmin } from '../../test/e2e/kafka/administration';
import { roundTrip } from '../../test/e2e/traffic/kafka';
import { changeDisk, complaintOf, DayTwoCluster } from './day-two-cluster';

const PREFIX = 'e2e-kafka-alone';
const GROUP = `${PREFIX}-kafka`;
const IMAGE = `${PREFIX}:brief`;
const [SURVIVOR, ...OTHERS] = [`${GROUP}-1`, `${GROUP}-2`, `${GROUP}-3`];
const BROKER = `${SURVIVOR}-broker`;

const cluster = new DayTwoCluster({
  prefix: PREFIX,
  subnet: '172.31.188.0/24',
  images: { kafka: IMAGE },
  settings: FEW_PARTITIONS,
  topics: { orders: { partitions: 3 }, single: { partitions: 3, replicationFactor: 1 } },
});
let hosts: Hosts;
/** The partition of `single` that the survivor leads. */
let own: number | undefined;

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  await cluster.deployed();
  hosts = await Hosts.of(cluster.directory, GROUP);
  await roundTrip(await cluster.login('app'), 'single', { count: 30 });
  const admin = new KafkaAdmin(await cluster.login('administrator'));
  const { partitions } = await admin.state().finally(() => admin.close());
  own = partitions.find(({ topic, leader }) => topic === 'single' && leader === 1)?.partition;
});

afterAll(async () => {
  await cluster.remove();
  await run('docker', ['rmi', IMAGE]);
});

/** Counts the messages that Kafka's console consumer gets from the survivor. */
async function countReadable(): Promise<number> {
  const command =
    `cli ${GROUP} --host ${SURVIVOR} -- kafka-console-consumer --topic single --partition ${own} --offset 0 ` +
    '--max-messages 10 --timeout-ms 20000 --command-property enable.auto.commit=false ' +
    '--command-property socket.connection.setup.timeout.ms=2000';
  const { output } = await cluster.brokers(...command.split(' '));
  const count = /Processed a total of (\d+)/.exec(output)?.[1];
  if (count === undefined) throw new Error(output);
  return Number(count);
}

async function expectWrites(): Promise<void> {
  await eventually('a healthy cluster', 120, () => cluster.succeeds('status', 'local'), 5000);
  expect(await roundTrip(await cluster.login('app'), 'orders')).toEqual({ sent: 6, read: 6 });
}

it('stops a paused broker cleanly, and does not resume it beside a running majority', async () => {
  const heal = await hold(apart([SURVIVOR], OTHERS));
  await complaintOf(BROKER, /is paused/);
  expect(await cluster.fails('recover', SURVIVOR, '--yes')).toContain('There would be two clusters');
  await must('docker', 'stop', BROKER);
  expect(await must('docker', 'inspect', '--format={{.State.ExitCode}}', BROKER)).toBe('143');
  await changeDisk(IMAGE, BROKER, 'test -s .kafka_cleanshutdown');
  await heal();
  await hosts.start([SURVIVOR]);
  await expectWrites();
});

it('serves readers on the last host, and writers once the other machines are replaced', async () => {
  const counts = await cluster.countsOf('orders');
  await hosts.kill(...OTHERS);
  const heal = await hold(apart([SURVIVOR], OTHERS));
  await complaintOf(BROKER, /is paused/);
  await awaitAdvice(cluster, 'out of service', 'stopped');
  expect(await countReadable()).toBe(0);
  expect(await cluster.succeeds('recover', GROUP, '--yes')).toContain('neither producers with acks=all');
  expect(await countReadable()).toBe(10);

  for (const host of OTHERS) await hosts.emptyDisk(host);
  await heal();
  await hosts.start(OTHERS);
  const advised = await awaitAdvice(cluster, 'out of service', 'needs-recovery');
  const output = await cluster.succeeds(...advised, '--yes');
  console.log(output);
  expect(output).toMatch(/Starts a new quorum[^]*Loses all messages of single-\d/);
  expect(await cluster.countsOf('orders')).toEqual(counts);
  await expectWrites();
});

it('keeps an isolated broker running with pauseWhenIsolated: false', async () => {
  expect(await cluster.outputOf({ pauseWhenIsolated: false })).not.toContain('restart');
  await hold(apart([SURVIVOR], OTHERS));
  // Twice the time after which it would be paused.
  await pauseFor(25_000);
  expect(await countReadable()).toBe(10);
});
