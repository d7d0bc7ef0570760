/** Runs clients with exactly what `connect` prints against one broker. */
import { DefaultKafka, FLUSH } from './kafka-cluster';

const cluster = new DefaultKafka({
  prefix: 'e2e-kafka-defaults',
  subnet: '172.31.57.0/24',
  hosts: 1,
  partitions: 3,
});

async function listWarnings(): Promise<readonly string[]> {
  return (
    (await cluster.succeeds('status', '--verbose')).match(/consumer group .*?(?=\. Start)/g)?.sort() ?? []
  );
}

beforeAll(async () => {
  cluster.useCurrentRelease();
  await cluster.mustApply();
});

afterAll(() => cluster.remove());

it('gives a new group what was sent before it joined, and no aborted transaction', async () => {
  await cluster.drain('first', 'early');
  await cluster.fill('first', 1000);
  await cluster.fill('first', 30, { ending: 'abort' });
  await cluster.fill('first', 7, { ending: 'commit' });
  const count = async (group: string): Promise<unknown> => {
    const keys = await cluster.drain('first', group);
    return ['plain', 'abort', 'commit'].map((ending) => keys.filter((key) => key.startsWith(ending)).length);
  };
  expect([await count('late'), await count('early')]).toEqual([
    [1000, 0, 7],
    [1000, 0, 7],
  ]);
});

it('gives a stopped group the records of added partitions', async () => {
  await cluster.drain('grown', 'billing');
  cluster.change({ partitions: 6 });
  await cluster.mustApply();
  await cluster.fill('grown', 1000);
  expect(await cluster.drain('grown', 'billing')).toHaveLength(1000);
});

it('names the groups whose unread records are near their expiry, until they have read them', async () => {
  for (const topic of ['aging', 'bounded']) await cluster.drain(topic, 'stopped');
  await cluster.fill('aging', 90, { ageDays: 6 });
  await cluster.fill('aging', 11, { ageDays: 5 });
  await cluster.fill('bounded', 70, { bytes: 10_000 });
  await cluster.drain('aging', 'current');
  const ofAging =
    'consumer group stopped has not read messages of topic aging, which keeps 7 days: 90 will be deleted soon';
  expect(await listWarnings()).toEqual([ofAging]);

  await cluster.fill('bounded', 20, { bytes: 10_000 });
  expect(await listWarnings()).toEqual([
    ofAging,
    expect.stringMatching(
      /topic bounded, which keeps 7 days or 1 MiB for each partition: 1\d will be deleted soon$/,
    ),
  ]);
  for (const topic of ['aging', 'bounded']) await cluster.drain(topic, 'stopped');
  expect(await listWarnings()).toEqual([]);
});

it('names a group that has one such record, but none that has only the end of a transaction', async () => {
  for (const topic of ['single', 'marked']) await cluster.drain(topic, 'reader');
  await cluster.fill('single', 1, { ageDays: 6 });
  await cluster.fill('marked', 1, { ending: 'commit' });
  // A record from the future keeps the segment from being deleted.
  await cluster.fill('marked', 1, { ageDays: -1 });
  const ofSingle: unknown = expect.stringMatching(/topic single, .*: 1 will be deleted soon$/);
  await expect
    .poll(listWarnings, { timeout: 120_000 })
    .toEqual([expect.stringMatching(/topic marked, .*: 2 will be deleted soon$/), ofSingle]);
  await cluster.cli(
    'kafka-consumer-groups --reset-offsets --execute --group reader --topic marked --to-offset 1',
  );
  expect(await listWarnings()).toEqual([ofSingle]);
});

it('reverts a manual change that stops the flushing, and stops it for the option', async () => {
  await cluster.cli('kafka-configs --alter --topic first --add-config flush.messages=5000');
  expect((await cluster.brokers('status', '--verbose')).output).toContain(
    'flush.messages of topic first is 5000',
  );
  cluster.change({ settings: { [FLUSH]: 1_000_000_000 } });
  await cluster.mustApply();
  expect(await cluster.readProperties(FLUSH)).toEqual([['1000000000']]);
  cluster.change({ settings: {} });
  await cluster.mustApply();
  expect(await cluster.readProperties(FLUSH)).toEqual([['1']]);
  expect(await cluster.cli('kafka-configs --describe --topic first')).not.toContain('flush.messages=5000');
});
