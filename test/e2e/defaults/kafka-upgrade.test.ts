/** Upgrades three brokers of release 0.7.0 that have a backlog and clients. */
import { EarlierVersion } from '../support/earlier-version';
import { kafkaClient } from '../traffic/kafka';
import { Traffic } from '../traffic/traffic';
import { DefaultKafka, FLUSH, PROGRAM } from './kafka-cluster';

const cluster = new DefaultKafka({ prefix: 'e2e-kafka-upgrade', subnet: '172.31.58.0/24', partitions: 3 });
let earlier: EarlierVersion;

beforeAll(async () => {
  earlier = await EarlierVersion.at('2523aad6', { onEngine: false, program: `${PROGRAM}.ts` });
  cluster.use(earlier.compiled(PROGRAM));
  await cluster.mustApply();
});

afterAll(async () => {
  await cluster.remove();
  earlier.remove();
});

it('upgrades under traffic, and keeps the backlog and the offsets', async () => {
  await cluster.fill('grown', 40);
  await cluster.cli(
    'kafka-consumer-groups --reset-offsets --execute --group billing --topic grown --to-latest',
  );
  await cluster.fill('grown', 25);
  const login = await cluster.login();
  // With the settings of 0.7.0, the reader would start at the end.
  const printed = { ...login.printed, 'auto.offset.reset': 'earliest' };
  const client = kafkaClient({ ...login, printed }, 'payments');
  onTestFinished(() => client.close());
  const traffic = await Traffic.start(client);
  await traffic.goesOn();
  cluster.useCurrentRelease();
  await cluster.mustApply();
  await traffic.goesOn();
  expect((await traffic.stop()).lost).toEqual([]);
  expect(await cluster.drain('grown', 'billing')).toHaveLength(25);
  expect(await cluster.succeeds('status', '--verbose')).not.toContain('has not read');
});

it('then flushes, closes segments daily, and keeps offsets for a year', async () => {
  const values = ['1', String(128 * 2 ** 20), '24', String(366 * 24 * 60)];
  expect(
    await cluster.readProperties(FLUSH, 'log.segment.bytes', 'log.roll.hours', 'offsets.retention.minutes'),
  ).toEqual(values.map((value) => [value, value, value]));
});
