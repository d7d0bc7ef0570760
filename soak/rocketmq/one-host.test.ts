import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { consumerOptionsOf, optionsOf } from '../../examples/rocketmq/clients';
import { CommandResult, eventually, must, run } from '../../scripts/command';
import type { RocketMqSettings } from '../../test/e2e/apps/products';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';
import { request, sendTo, untilAllServe } from '../../test/e2e/rocketmq/servers';
import { loginOf, RocketMqAccess, SILENT } from '../../test/e2e/traffic/rocketmq';

// Tests that need only a single broker, which starts in half a minute.
const PREFIX = 'e2e-mq4';
const HOST = `${PREFIX}-rocketmq-1`;
const BROKER = `${HOST}-broker-a`;
const deployment = new Deployment<RocketMqSettings>(
  {
    prefix: PREFIX,
    subnet: '172.30.100.0/24',
    hosts: 1,
    replication: 'async',
    types: ['MIXED'],
    metrics: true,
    extraProxyLines: ['maxDelayTimeMills=259200000'],
    readyTimeoutSeconds: 600,
  },
  'rocketmq',
);
let outputs: RocketMqAccess;

beforeAll(async () => {
  await deployment.mustApply();
  outputs = await deployment.outputs();
});

afterAll(() => takeAway(deployment));

function leave(): Promise<CommandResult> {
  return run('docker', ['exec', `${HOST}-name-server`, '/opt/brokers/bin/rocketmq-leave', HOST]);
}

/** Restarts the broker with wrong per-topic counts of timer messages, as a kill can leave them. */
async function miscount(timingCount: Record<string, { count: number }>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'timer-'));
  const file = join(folder, 'timermetrics');
  writeFileSync(file, JSON.stringify({ timingCount }));
  await must('docker', 'stop', '--time=60', BROKER);
  await must('docker', 'cp', file, `${BROKER}:/var/lib/rocketmq/store/config`);
  rmSync(folder, { recursive: true });
  await must('docker', 'start', BROKER);
  await untilAllServe([BROKER], 180);
}

it('a group whose broker cannot count unacknowledged messages stays, and goes on taking messages', async () => {
  const keepInRocksDb = (on: boolean): Promise<unknown> =>
    request(BROKER, 25, {}, `popConsumerKVServiceEnable=${String(on)}`);
  await keepInRocksDb(true);
  const { code, output } = await leave();
  const [, settings] = await request(BROKER, 26, {});
  await keepInRocksDb(false);
  expect(code).toBe(3);
  expect(output).toContain('broker-a cannot count unacknowledged messages with popConsumerKVServiceEnable');
  expect(settings).toContain('brokerPermission=6');
});

it('an empty group may go, although its timer still counts messages', async () => {
  await miscount({ gone: { count: 2 } });
  const [, counted] = await request(BROKER, 61, {});
  expect(counted).toContain('"gone":{"count":2');
  expect(await leave()).toMatchObject({ code: 0, output: '' });
  await miscount({});
  await must('docker', 'exec', `${HOST}-name-server`, '/opt/brokers/bin/rocketmq-joined');
}, 600_000);

it('clients at another port that is passed on send messages of all types to one topic, delayed ones for days', async () => {
  const [host = '', port = ''] = outputs.grpc_endpoint.split(':');
  const forwarder = createServer((client) => {
    const proxy = connect(Number(port), host);
    client.pipe(proxy).pipe(client);
    for (const socket of [client, proxy]) socket.on('error', () => client.destroy());
  });
  await new Promise<void>((listening) => forwarder.listen(0, '127.0.0.1', listening));
  const address = forwarder.address() as { readonly port: number };
  const login = { ...loginOf(outputs), endpoint: `127.0.0.1:${address.port}` };
  const producer = new Producer({ ...optionsOf(login, 'MIXED'), logger: SILENT, maxAttempts: 1 });
  await producer.startup();
  const body = Buffer.from('of a type');
  const days = 2;
  const messages = [
    {},
    { messageGroup: 'a' },
    { deliveryTimestamp: new Date(Date.now() + days * 86_400_000) },
  ];
  const sent = await Promise.all(
    messages.map((message) => producer.send({ topic: 'MIXED', body, ...message })),
  );
  expect(new Set(sent.map(({ messageId }) => messageId)).size).toBe(messages.length);
  await producer.shutdown();
  forwarder.close();
});

it('a broker and a proxy on one host show their metrics', async () => {
  const address = '172.30.100.11';
  for (const [port, metric] of [
    [10_913, 'rocketmq_broker_permission'],
    [5557, 'rocketmq_proxy_up'],
  ] as const) {
    const answer = await fetch(`http://${address}:${port}/metrics`);
    expect(await answer.text()).toContain(metric);
  }
});

it('a group does not go while messages wait for a delay level, or for a consumer that may give them back', async () => {
  const options = consumerOptionsOf(loginOf(outputs), 'orders', 'orders');
  const consumer = new SimpleConsumer({ ...options, logger: SILENT });
  await consumer.startup();
  expect(await sendTo(BROKER, 'orders')).toMatchObject({ code: 0 });
  await eventually('the consumer has the message', 60, async () => (await consumer.receive(1, 600_000))[0]);
  await consumer.shutdown();
  expect(await sendTo(BROKER, 'orders', 9)).toMatchObject({ code: 0 });
  expect(await leave()).toMatchObject({
    code: 3,
    output: `broker-a takes no more messages, and has messages that consumers have taken and may give back, 1 of topic MIXED that are delayed, 2 of topic MIXED, which nobody consumes, 1 that wait for a retry or a delay: consume them and deploy again\n`,
  });
});

it('a group does not go while its timer holds messages that it does not count', async () => {
  await miscount({});
  const { code, output } = await leave();
  expect(code).toBe(3);
  expect(output).toContain(' 2 that are delayed or unacknowledged');
}, 600_000);
