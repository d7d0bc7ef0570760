// Runs brokers with dedicated controllers.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { KafkaAdmin, kafkaTool } from '../../test/e2e/kafka/administration';
import { buildFrugalImage, FEW_PARTITIONS } from '../../test/e2e/kafka/frugal-servers';
import { containers } from '../../test/e2e/support/containers';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { kafkaClient, roundTrip } from '../../test/e2e/traffic/kafka';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { complaintOf, DayTwoCluster, loseDisks } from './day-two-cluster';

const PREFIX = 'e2e-kafka-voters';
const [IMAGE, GROUP] = [`${PREFIX}:brief`, `${PREFIX}-kafka`];
const BROKERS = [1, 2, 3].map((host) => `${GROUP}-${host}`);
const controller = (host: number): string => `${GROUP}-controller-${host}`;

const cluster = new DayTwoCluster({
  prefix: PREFIX,
  subnet: '172.31.144.0/24',
  images: { kafka: IMAGE },
  settings: FEW_PARTITIONS,
  props: { dedicatedControllers: { hosts: 5 } },
  topics: { orders: { partitions: 5 } },
});
let admin: KafkaAdmin;

const whole = (): Promise<true> => eventually('a whole cluster', 120, () => admin.whole());
const startTraffic = async (): Promise<Traffic> =>
  Traffic.start(kafkaClient(await cluster.login('app'), 'orders'));

/** Creates a topic, which needs an active controller, and uses it. */
async function expectNewTopic(name: string): Promise<void> {
  const login = await cluster.login('administrator');
  await eventually('a new topic', 60, () =>
    kafkaTool(login, 'TopicCommand', '--create', '--if-not-exists', '--topic', name),
  );
  expect(await roundTrip(login, name)).toEqual({ sent: 6, read: 6 });
}

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  await cluster.deployed();
  admin = new KafkaAdmin(await cluster.login('administrator'));
});

afterAll(async () => {
  await admin.close();
  await cluster.remove();
  await run('docker', ['rmi', IMAGE]);
});

it('goes from five controllers to three, and restarts no broker', async () => {
  await eventually('five voters', 120, () => admin.whole(5));
  const [before, traffic] = [await containers(BROKERS), await startTraffic()];
  await cluster.deployed({ props: { dedicatedControllers: {} } });
  await expectNoLoss('three controllers', traffic);
  expect((await admin.state()).voters.map(({ id }) => id).sort()).toEqual([101, 102, 103]);
  expect(await containers(BROKERS)).toEqual(before);
  await cluster.succeeds('status');
});

it('fails over from a broker that dies together with the active controller', async () => {
  const traffic = await startTraffic();
  const active = (await admin.state()).voters.find(({ leads }) => leads)?.id ?? 0;
  const dead = [controller(active - 100), `${GROUP}-2`];
  await must('docker', 'kill', ...dead);
  await expectNoLoss('a dead controller and broker', traffic);
  await must('docker', 'start', ...dead);
  await whole();
  await expectNewTopic('later');
});

it("recovers the quorum by the name of the controllers' group", async () => {
  const counts = await cluster.countsOf('orders');
  // The survivor leads for some more seconds, in which the empty controllers must not join it.
  const { voters } = await admin.state();
  const lost = voters.filter(({ leads }) => !leads).map(({ id }) => controller(id - 100));
  await loseDisks(IMAGE, lost);
  await must('docker', 'start', ...lost);
  for (const name of lost) await complaintOf(name, /2 of 3 controllers have lost their metadata/);
  expect(await cluster.fails('status')).toMatch(new RegExp(`recover\\s+local\\s+${GROUP}-controller`));
  await cluster.succeeds('recover', `${GROUP}-controller`, '--yes');
  await whole();
  await expectNewTopic('recovered');
  expect(await cluster.countsOf('orders')).toEqual(counts);
});

it('rejects going to one controller', async () => {
  expect(await cluster.refused({ props: { dedicatedControllers: { hosts: 1 } } })).toContain(
    '1 of 3 controllers would be left, which is not a majority',
  );
  await cluster.deployed({ props: { dedicatedControllers: {} } });
});

it('rejects a plan without dedicatedControllers, and changes nothing', async () => {
  const servers = [...BROKERS, ...[1, 2, 3].map(controller)];
  const before = await containers(servers);
  const output = await cluster.refused({ props: {} });
  expect(output).toContain(`${GROUP} was deployed with dedicatedControllers`);
  expect(output).not.toContain('Destroying');
  cluster.change({ props: { dedicatedControllers: {} } });
  expect((await cluster.plan()).output).toContain('No changes.');
  expect(await containers(servers)).toEqual(before);
});
