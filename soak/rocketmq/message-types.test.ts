import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { MessageView, Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { TransactionResolution } from 'rocketmq-client-nodejs/proto/apache/rocketmq/v2/definition_pb';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { consume, consumerOptionsOf, optionsOf, send } from '../../examples/rocketmq/clients';
import { eventually, must } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import type { RocketMqSettings } from '../../test/e2e/apps/products';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';
import { roleOf } from '../../test/e2e/rocketmq/servers';
import { loginOf, SILENT } from '../../test/e2e/traffic/rocketmq';

type Transaction = ReturnType<Producer['beginTransaction']>;

const PREFIX = 'e2e-mq3';
const BROKERS = [1, 2].map((host) => `${PREFIX}-rocketmq-${host}-broker-a`);
const TYPES = ['DELAY', 'FIFO', 'TRANSACTION'] as const;
const MESSAGES = 20;
const GROUPS = ['a', 'b', 'c'];
const DELAY_SECONDS = 45;
/** Every 30 s, a broker asks the producers about each open transaction. */
const DELIVERY_SECONDS = 150;

const deployment = new Deployment<RocketMqSettings>(
  { prefix: PREFIX, subnet: '172.30.94.0/24', groups: 1, types: TYPES, readyTimeoutSeconds: 600 },
  'rocketmq',
);
/** The bodies of the messages delivered from a topic, in order, with their times. */
const delivered = new Map<string, { readonly text: string; readonly at: number }[]>();
const clients: { shutdown(): Promise<void> }[] = [];
let producer: Producer;
let stopped = false;
let consuming: Promise<unknown>;

beforeAll(async () => {
  await makeCertificate(deployment.directory);
  deployment.change({ certificate: deployment.directory });
  await deployment.mustApply();
  const login = loginOf(await deployment.outputs());
  producer = new Producer({
    ...optionsOf(login, ...TYPES),
    logger: SILENT,
    maxAttempts: 1,
    // A new master also asks about some transactions that have already ended.
    checker: {
      check: ({ body }) =>
        Promise.resolve(
          body.toString().startsWith('dropped')
            ? TransactionResolution.ROLLBACK
            : TransactionResolution.COMMIT,
        ),
    },
  });
  await producer.startup();
  clients.push(producer);
  consuming = Promise.all(
    TYPES.map(async (topic) => {
      const consumer = new SimpleConsumer({ ...consumerOptionsOf(login, topic, topic), logger: SILENT });
      await consumer.startup();
      clients.push(consumer);
      delivered.set(topic, []);
      await Promise.all(Array.from({ length: 16 }, () => consume(consumer, take, () => !stopped)));
    }),
  );
});

afterAll(async () => {
  stopped = true;
  await consuming;
  await Promise.all(clients.map((client) => client.shutdown()));
  await takeAway(deployment);
});

/** Records a message once. A message whose acknowledgement was lost is redelivered. */
function take({ topic, body }: MessageView): void {
  const text = body.toString();
  if (!texts(topic).includes(text)) delivered.get(topic)?.push({ text, at: Date.now() });
}

/** Sends a message in a transaction, and leaves the transaction open. Each attempt uses a new transaction. */
function begin(text: string): Promise<Transaction> {
  return eventually(`${text} is confirmed`, 60, async () => {
    const transaction = producer.beginTransaction();
    await producer.send({ topic: 'TRANSACTION', body: Buffer.from(text) }, transaction);
    return transaction;
  });
}

const texts = (topic: string): readonly string[] => (delivered.get(topic) ?? []).map(({ text }) => text);
const numbered = (name: string, first = 0): readonly string[] =>
  Array.from({ length: MESSAGES / 2 }, (_, index) => `${name}-${first + index}`);

async function inOrder(names: (group: string) => readonly string[]): Promise<void> {
  for (const messageGroup of GROUPS)
    for (const text of names(messageGroup))
      await send(producer, { topic: 'FIFO', body: Buffer.from(text), messageGroup });
}

it('delayed messages, those in order and those of transactions outlive the master that took them', async () => {
  const due = new Date(Date.now() + DELAY_SECONDS * 1000);
  const later = numbered('later');
  for (const text of later)
    await send(producer, { topic: 'DELAY', body: Buffer.from(text), deliveryTimestamp: due });
  await inOrder((group) => numbered(group));
  const transactions: Transaction[] = [];
  for (const text of [...numbered('kept'), ...numbered('dropped'), ...numbered('open')])
    transactions.push(await begin(text));
  const half = MESSAGES / 2;
  for (const transaction of transactions.slice(0, half)) await transaction.commit();
  for (const transaction of transactions.slice(half, 2 * half)) await transaction.rollback();

  const roles = await Promise.all(BROKERS.map(roleOf));
  await must('docker', 'kill', BROKERS[roles.findIndex((role) => role.includes('master'))] ?? '');
  expect(Date.now(), 'delayed messages are due after the master is gone').toBeLessThan(due.getTime());
  await inOrder((group) => numbered(group, half));

  const missing = (): readonly string[] => [
    ...later.filter((text) => !texts('DELAY').includes(text)),
    ...GROUPS.flatMap((group) => [...numbered(group), ...numbered(group, half)]).filter(
      (text) => !texts('FIFO').includes(text),
    ),
    ...[...numbered('kept'), ...numbered('open')].filter((text) => !texts('TRANSACTION').includes(text)),
  ];
  await eventually('all are delivered', DELIVERY_SECONDS, () => {
    if (missing().length > 0) throw new Error(`missing: ${missing().join()}`);
    return Promise.resolve(true);
  });
  const early = (delivered.get('DELAY') ?? []).filter(({ at }) => at < due.getTime() - 1000);
  expect(early).toEqual([]);
  const last = Math.max(...(delivered.get('DELAY') ?? []).map(({ at }) => at));
  console.log(`delayed messages came up to ${((last - due.getTime()) / 1000).toFixed(1)} s late`);
  for (const group of GROUPS) {
    expect(texts('FIFO').filter((text) => text.startsWith(group))).toEqual([
      ...numbered(group),
      ...numbered(group, half),
    ]);
  }
  expect(texts('TRANSACTION').filter((text) => text.startsWith('dropped'))).toEqual([]);
});

it('proxies show the certificate that they are given, on both ports', async () => {
  const ca = readFileSync(join(deployment.directory, 'tls.crt'), 'utf8');
  for (const port of [8081, 8080])
    expect(await certificateOf('172.30.94.13', port, ca)).toBe('mq.example.com');
});

/** Creates a certificate whose key is in a format that Java cannot read. */
async function makeCertificate(folder: string): Promise<void> {
  const script = `openssl genrsa -traditional 2048 2>/dev/null | tee /tmp/key
    openssl req -x509 -key /tmp/key -subj /CN=mq.example.com -addext subjectAltName=DNS:mq.example.com`;
  const image = engineImages().rocketmq;
  const made = await must(
    'docker',
    'run',
    '--rm',
    '--network=none',
    '--entrypoint=sh',
    image,
    '-euc',
    script,
  );
  const start = made.indexOf('-----BEGIN CERTIFICATE');
  writeFileSync(join(folder, 'tls.key'), made.slice(0, start));
  writeFileSync(join(folder, 'tls.crt'), made.slice(start));
}

/** Returns the name in a server's certificate, which must be signed by `ca`. */
function certificateOf(host: string, port: number, ca: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, ca, servername: 'mq.example.com', ALPNProtocols: ['h2'] }, () => {
      resolve(String(socket.getPeerCertificate().subject.CN));
      socket.destroy();
    });
    socket.on('error', reject);
  });
}
