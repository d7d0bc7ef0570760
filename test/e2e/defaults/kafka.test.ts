/** Upgrades three brokers of release 0.7.0 with a backlog, and runs clients with what `connect` prints. */
import { join } from 'node:path';
import { ROOT } from '../../../scripts/load';
import type { KafkaDefaultsSettings } from '../apps/kafka-defaults';
import { ClientProcess, readPrintedLogin } from '../kafka/client-process';
import { Deployment } from '../support/deployment';
import { EarlierVersion } from '../support/earlier-version';
import { kafkaClient } from '../traffic/kafka';
import { Traffic } from '../traffic/traffic';

const PROGRAM = 'test/e2e/apps/kafka-defaults';
const PREFIX = 'e2e-kafka-defaults';
const NAME = `${PREFIX}-it`;
const FLUSH = 'log.flush.interval.messages';

const cluster = new Deployment<KafkaDefaultsSettings>({
  prefix: PREFIX,
  subnet: '172.31.57.0/24',
  partitions: 3,
});
let earlier: EarlierVersion;

async function asApplication(line: string): Promise<readonly string[]> {
  const client = new ClientProcess(await readPrintedLogin(cluster, NAME, 'app'));
  return client.mustDo(...line.split(' ')).finally(() => client.close());
}

const fill = (topic: string, count: number, { bytes = 10, ageDays = 0, ending = 'plain' } = {}) =>
  asApplication(`fill ${topic} ${count} ${bytes} ${ageDays} ${ending}`);
const drain = (topic: string, group: string) => asApplication(`drain ${topic} ${group}`);
const cli = (line: string): Promise<string> => cluster.succeeds('cli', NAME, '--', ...line.split(' '));

/** Lists the value of a property on each broker. */
async function readProperties(...names: readonly string[]): Promise<readonly string[][]> {
  const printed = await cli('kafka-configs --describe --all --entity-type brokers');
  return names.map((name) =>
    [...printed.matchAll(new RegExp(`^ *${name}=(\\d+) `, 'gm'))].map(([, value = '']) => value),
  );
}

async function listWarnings(): Promise<readonly string[]> {
  return (await cluster.succeeds('status')).match(/consumer group .*?(?=\. Start)/g)?.sort() ?? [];
}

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
  await fill('grown', 40);
  await cli('kafka-consumer-groups --reset-offsets --execute --group billing --topic grown --to-latest');
  await fill('grown', 25);
  const traffic = await Traffic.start(kafkaClient(await readPrintedLogin(cluster, NAME, 'app'), 'payments'));
  await traffic.goesOn();
  cluster.use(join(ROOT, 'dist', `${PROGRAM}.js`));
  await cluster.mustApply();
  await traffic.goesOn();
  expect((await traffic.stop()).lost).toEqual([]);
  expect(await drain('grown', 'billing')).toHaveLength(25);
});

it('flushes, closes segments daily, and keeps offsets for a year', async () => {
  const values = ['1', String(128 * 2 ** 20), '24', String(366 * 24 * 60)];
  expect(
    await readProperties(FLUSH, 'log.segment.bytes', 'log.roll.hours', 'offsets.retention.minutes'),
  ).toEqual(values.map((value) => [value, value, value]));
});

it('gives a new group what was sent before it joined, and no aborted transaction', async () => {
  await drain('first', 'early');
  await fill('first', 1000);
  await fill('first', 30, { ending: 'abort' });
  await fill('first', 7, { ending: 'commit' });
  const count = async (group: string): Promise<unknown> => {
    const keys = await drain('first', group);
    return ['plain', 'abort', 'commit'].map((ending) => keys.filter((key) => key.startsWith(ending)).length);
  };
  expect([await count('late'), await count('early')]).toEqual([
    [1000, 0, 7],
    [1000, 0, 7],
  ]);
});

it('gives a stopped group the records of added partitions', async () => {
  await drain('grown', 'billing');
  cluster.change({ partitions: 6 });
  await cluster.mustApply();
  await fill('grown', 1000);
  expect(await drain('grown', 'billing')).toHaveLength(1000);
});

it('names the groups whose unread records are near their expiry, until they have read them', async () => {
  for (const topic of ['aging', 'bounded']) await drain(topic, 'stopped');
  await fill('aging', 90, { ageDays: 6 });
  await fill('aging', 11, { ageDays: 5 });
  await fill('bounded', 70, { bytes: 10_000 });
  await drain('aging', 'current');
  const ofAging =
    'consumer group stopped has not read messages of topic aging, which keeps 7 days: 90 will be deleted soon';
  expect(await listWarnings()).toEqual([ofAging]);

  await fill('bounded', 20, { bytes: 10_000 });
  expect(await listWarnings()).toEqual([
    ofAging,
    expect.stringMatching(
      /topic bounded, which keeps 7 days or 1 MiB for each partition: 1\d will be deleted soon$/,
    ),
  ]);
  for (const topic of ['aging', 'bounded']) await drain(topic, 'stopped');
  expect(await listWarnings()).toEqual([]);
});

it('names a group that has one such record, but none that has only the end of a transaction', async () => {
  for (const topic of ['single', 'marked']) await drain(topic, 'reader');
  await fill('single', 1, { ageDays: 6 });
  await fill('marked', 1, { ending: 'commit' });
  // A record from the future keeps the segment from being deleted.
  await fill('marked', 1, { ageDays: -1 });
  const ofSingle: unknown = expect.stringMatching(/topic single, .*: 1 will be deleted soon$/);
  await expect
    .poll(listWarnings, { timeout: 120_000 })
    .toEqual([expect.stringMatching(/topic marked, .*: 2 will be deleted soon$/), ofSingle]);
  await cli('kafka-consumer-groups --reset-offsets --execute --group reader --topic marked --to-offset 1');
  expect(await listWarnings()).toEqual([ofSingle]);
});

it('reverts a manual change that stops the flushing, and stops it for the option', async () => {
  await cli('kafka-configs --alter --topic first --add-config flush.messages=5000');
  expect((await cluster.command('status')).output).toContain('flush.messages of topic first is 5000');
  cluster.change({ settings: { [FLUSH]: 1_000_000_000 } });
  await cluster.mustApply();
  expect(await readProperties(FLUSH)).toEqual([Array(3).fill('1000000000')]);
  cluster.change({ settings: {} });
  await cluster.mustApply();
  expect(await readProperties(FLUSH)).toEqual([['1', '1', '1']]);
  expect(await cli('kafka-configs --describe --topic first')).not.toContain('flush.messages=5000');
});
