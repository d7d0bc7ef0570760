import { eventually } from '../../scripts/command';
import { kafkaTool } from '../../test/e2e/kafka/administration';
import { STAYS } from '../../test/e2e/life-cycle/removal';
import { RemovalCase } from '../support/removal-case';

const cluster = new RemovalCase({ product: 'kafka', prefix: 'e2e-removal-kafka', subnet: '172.31.107.0/24' });
const SERVERS = ['1-broker', '1-controller'];
const STARTED_WITH = { 'message.max.bytes': 2_000_000 };

async function tool(name: string, ...words: readonly string[]): Promise<string> {
  const { endpoint: servers, ...user } = await cluster.loginOf();
  return kafkaTool({ servers, ...user }, name, ...words);
}

/** Resolves to the broker's effective settings, or only to the dynamic ones that override its file. */
async function configs(...all: readonly string[]): Promise<Readonly<Record<string, string | undefined>>> {
  const told = await tool('ConfigCommand', '--describe', ...all, '--entity-type=brokers', '--entity-name=1');
  return Object.fromEntries(
    [...told.matchAll(/^ +([\w.]+)=(\S*) /gm)].map(([, name = '', value]) => [name, value]),
  );
}

beforeAll(() => {
  cluster.change({ settings: STARTED_WITH });
  return cluster.begin();
});
afterAll(() => cluster.remove());

it('takes run-time settings, and takes them back, without a restart', async () => {
  const before = await cluster.startsOf(...SERVERS);
  await cluster.outputOf({ settings: { 'num.io.threads': 12, 'log.retention.ms': 2_000_000_000 } });
  expect(await configs('--all')).toMatchObject({
    'num.io.threads': '12',
    'log.retention.ms': '2000000000',
    'message.max.bytes': '1048588',
  });
  expect(await cluster.command('status')).toMatchObject({ code: 0 });
  expect(await cluster.errorOf({ settings: {} })).toContain(
    'removing log.retention.ms=2000000000 would delete data',
  );
  await cluster.outputOf({ settings: { ...STARTED_WITH, 'log.retention.ms': 600_000_000 } });
  expect(await configs()).toEqual({ 'log.retention.ms': '600000000' });
  expect(await cluster.startsOf(...SERVERS)).toEqual(before);
});

it('shows a config that was changed by hand, and sets it back to the declared value', async () => {
  await tool(
    'ConfigCommand',
    '--alter',
    '--entity-type=brokers',
    '--entity-name=1',
    '--add-config=log.retention.ms=5000',
  );
  await tool('TopicCommand', '--delete', '--topic=kept');
  const { output } = await cluster.brokers('status', '--verbose');
  expect(output).toContain('differs: log.retention.ms of broker 1 was set by hand');
  expect(output).toContain('differs: topic kept is missing');
  expect(await cluster.command('repair')).toMatchObject({ code: 0 });
  expect(await configs()).toEqual({ 'log.retention.ms': '600000000' });
});

it('restarts for a value that a running broker rejects, and then uses only the file', async () => {
  const told = await cluster.outputOf({ settings: { 'num.io.threads': 1 } });
  expect(told).toMatch(/broker: restarting \(.*num\.io\.threads/);
  await eventually('no config beats the file', 60, async () => Object.keys(await configs()).length === 0);
  expect(await tool('AclCommand', '--list')).not.toContain('Settings:');
});

it('keeps a topic that was removed from the code, unless its last deploy said delete', async () => {
  await tool('TopicCommand', '--create', '--topic=own');
  const told = await cluster.outputOf({ whole: false });
  for (const line of ['removed user leaver', 'deleted topic doomed', `topic kept ${STAYS}`])
    expect(told).toContain(line);
  expect((await tool('TopicCommand', '--list')).split('\n').sort()).toEqual(['kept', 'orders', 'own']);

  await cluster.outputOf({ whole: true });
  await cluster.outputOf({ doomed: 'retain' });
  expect(await cluster.outputOf({ whole: false })).toContain(`topic doomed ${STAYS}`);
  expect(await cluster.command('status')).toMatchObject({ code: 0 });
});

it('has removed its default quota, and leaves one that was set by hand', async () => {
  const quota = (...words: string[]) =>
    tool('ConfigCommand', '--entity-type=users', '--entity-default', ...words);
  expect(await quota('--describe')).not.toContain('request_percentage');
  await quota('--alter', '--add-config=request_percentage=300');
  await cluster.outputOf({ settings: { 'num.io.threads': 2 } });
  expect(await quota('--describe')).toContain('request_percentage=300');
});
