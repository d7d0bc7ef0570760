import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, TLSSocket } from 'node:tls';
import { BaseClientOptions, Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import type { MovedRocketMqSettings } from '../../test/e2e/apps/rocketmq-moved';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';
import { buildFrugalImage, RARE_TIMER_FLUSH } from '../../test/e2e/rocketmq/frugal-servers';
import { remotingJob } from '../../test/e2e/rocketmq/remoting-clients';
import { request } from '../../test/e2e/rocketmq/servers';
import { SILENT } from '../../test/e2e/traffic/rocketmq';

// One host takes over the clients, the broker.conf and the certificate of another installation.
const PREFIX = 'e2e-rocket';
const IMAGE = 'cdktf-brokers-test/frugal/rocketmq-moved:5.5';
const ADDRESS = '172.27.70.11';
const [PROXY, BROKER] = [`${PREFIX}-mq-1-proxy`, `${PREFIX}-mq-1-broker-a`];
const [REMOTING, GRPC, NAME_SERVER] = [8080, 8081, 9876];
const BROKER_CONF = [
  '# 旧的 broker',
  'brokerClusterName = DefaultCluster',
  'brokerIP1 = 192.0.2.7',
  'listenPort = 10911',
  '',
  'deleteWhen\t= 03\r',
  'fileReservedTime = 120',
  'defaultTopicQueueNums: 2',
  RARE_TIMER_FLUSH,
];
const deployment = new Deployment<MovedRocketMqSettings>(
  {
    prefix: PREFIX,
    subnet: '172.27.70.0/24',
    image: IMAGE,
    pair: { certificate: '', key: '' },
    authentication: false,
    topics: 'made-by-clients',
    extraLines: BROKER_CONF,
    settings: { maxMessageSize: 1_048_576, enablePropertyFilter: true, regionId: String.raw`a\b` },
    proxyProperties: { maxMessageSize: 2048 },
  },
  'rocketmq-moved',
);
const pathOf = (file: string): string => join(deployment.directory, file);

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  for (const key of ['first', 'second'])
    await must('openssl', 'ecparam', '-genkey', '-name', 'prime256v1', '-out', pathOf(`${key}.key`));
  await certify('first', 'first');
  usePair('first', 'first');
  await deployment.mustApply();
});

afterAll(() => takeAway(deployment));

it('a broker runs with the lines of its previous file, and with the properties', async () => {
  const [, settings] = await request(BROKER, 26, {});
  expect(settings.split('\n')).toEqual(
    expect.arrayContaining([
      `brokerIP1=${ADDRESS}`,
      'deleteWhen=03',
      'fileReservedTime=120',
      'defaultTopicQueueNums=2',
      'maxMessageSize=1048576',
      'enablePropertyFilter=true',
      String.raw`regionId=a\b`,
    ]),
  );
});

describe('without authentication', () => {
  it('remoting clients make a topic and a consumer group through the proxy', async () => {
    const told = await remoting(REMOTING, 'send fresh\norder fresh newcomers');
    expect([told[0], told.at(-1)]).toEqual(['SEND_OK', 'took good']);
  });

  it('a remoting producer makes a topic at the broker', async () => {
    expect(await remoting(NAME_SERVER, 'send direct')).toEqual(['SEND_OK']);
  });

  it('credentials are ignored, so that clients can be given theirs early', async () => {
    expect(await remoting(REMOTING, 'send fresh', 'shop', 'not its password')).toEqual(['SEND_OK']);
  });

  it('gRPC clients use such a topic and make a consumer group', async () => {
    const producer = new Producer(grpc('direct'));
    const subscriptions = new Map([['direct', '*']]);
    const group = { consumerGroup: 'unheard-of', subscriptions, awaitDuration: 3000 };
    const consumer = new SimpleConsumer({ ...grpc('direct'), ...group });
    await Promise.all([producer.startup(), consumer.startup()]);
    await producer.send({ topic: 'direct', body: Buffer.from('by gRPC') });
    const message = await eventually('the consumer has the message', 60, async () =>
      (await consumer.receive(8, 60_000)).find(({ body }) => body.toString() === 'by gRPC'),
    );
    await consumer.ack(message);
    await expect(producer.send({ topic: 'direct', body: Buffer.alloc(4096) })).rejects.toThrow('2048');
    await Promise.all([producer.shutdown(), consumer.shutdown()]);
  });

  it('a gRPC producer makes no topic', async () => {
    const producer = new Producer(grpc());
    await producer.startup();
    await expect(producer.send({ topic: 'unknown', body: Buffer.from('lost') })).rejects.toThrow(
      /No topic route info/,
    );
    await producer.shutdown();
  });
});

describe('a new certificate', () => {
  it.each([
    ['with the same key', 'renewed', 'first'],
    ['with another key', 'second', 'second'],
  ])('%s reaches both ports, and open connections stay', async (_, name, key) => {
    const [before, open] = await Promise.all([startOf(PROXY), handshake(GRPC)]);
    await certify(name, key);
    usePair(name, key);
    await deployment.mustApply();
    expect(await shown()).toEqual([name, name]);
    expect([await startOf(PROXY), open.destroyed]).toEqual([before, false]);
    open.destroy();
  });

  it('is rejected before it is installed when its key does not match', async () => {
    usePair('first', 'second');
    await expectRejection('the key does not belong to the first certificate');
  });

  it('is rejected before it is installed when it names another host', async () => {
    await certify('foreign', 'second', 'other.example.com');
    usePair('foreign', 'second');
    await expectRejection('its certificate does not name mq.example.com');
  });

  it('is rejected before it is installed when it is expired', async () => {
    // With `-days 0`, OpenSSL creates a certificate that expires in the second in which it becomes valid.
    const signed = ['-signkey', pathOf('second.key'), '-days', '0', '-out', pathOf('expired.crt')];
    await must('openssl', 'x509', '-in', pathOf('second.crt'), ...signed);
    const end = Date.parse(new X509Certificate(readFileSync(pathOf('expired.crt'))).validTo);
    await eventually('it has expired', 10, () => Promise.resolve(Date.now() > end ? true : undefined));
    usePair('expired', 'second');
    await expectRejection('tls is rejected: certificate has expired');
  });
});

it('once authentication is on, a user makes the topics that its rule names, and nobody else sends', async () => {
  usePair('second', 'second');
  deployment.change({ authentication: true });
  await deployment.mustApply();
  const { password } = await deployment.outputs<{ readonly password: string }>();
  const refused: unknown = expect.stringMatching(/^refused/);
  expect(await remoting(REMOTING, 'send shop-orders\nsend other', 'shop', password)).toEqual([
    'SEND_OK',
    refused,
  ]);
  expect(await remoting(REMOTING, 'send fresh')).toEqual([refused]);
  expect(await remoting(NAME_SERVER, 'send fresh')).toEqual([refused]);
});

it('remoting clients send and consume through a published port, once authentication is off again', async () => {
  const endpoint = `127.27.70.1:${REMOTING}`;
  usePair('first', 'first');
  deployment.change({ authentication: false, published: endpoint });
  await deployment.mustApply();
  const told = await remotingJob(
    { endpoint, user: '', password: '' },
    'send outside\norder outside visitors',
  );
  expect([told[0], told.at(-1)]).toEqual(['SEND_OK', 'took good']);
  expect(await must('docker', 'exec', PROXY, 'sh', '-c', 'cat /etc/rocketmq/*.json')).toContain(
    '127.27.70.1',
  );
});

function remoting(port: number, work: string, user = '', password = ''): Promise<string[]> {
  return remotingJob({ endpoint: `${ADDRESS}:${port}`, user, password }, work);
}

function grpc(...topics: string[]): BaseClientOptions {
  return { endpoints: `${ADDRESS}:${GRPC}`, namespace: '', logger: SILENT, requestTimeout: 20_000, topics };
}

/** Creates a certificate whose subject and file are called `name`. */
async function certify(name: string, key: string, host = 'mq.example.com'): Promise<void> {
  const names = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=DNS:${host}`];
  const files = ['-key', pathOf(`${key}.key`), '-out', pathOf(`${name}.crt`)];
  await must('openssl', 'req', '-x509', '-days', '2', ...names, ...files);
}

function usePair(certificate: string, key: string): void {
  deployment.change({ pair: { certificate: pathOf(`${certificate}.crt`), key: pathOf(`${key}.key`) } });
}

async function expectRejection(reason: string): Promise<void> {
  const { code, output } = await deployment.apply();
  expect(code).not.toBe(0);
  expect(output.replace(/\s+/g, ' ')).toContain(reason);
  expect(await shown()).toEqual(['second', 'second']);
  const installed = await must('docker', 'exec', PROXY, 'cat', '/etc/rocketmq/tls.pem');
  expect(installed).toContain(readFileSync(pathOf('second.crt'), 'utf8').trim());
}

function startOf(container: string): Promise<string> {
  return must('docker', 'inspect', '--format', '{{.State.StartedAt}}', container);
}

function handshake(port: number): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: ADDRESS, port, rejectUnauthorized: false, ALPNProtocols: ['h2'] }, () => {
      resolve(socket.resume());
    }).on('error', reject);
  });
}

/** Returns the names in the certificates that the proxy's two ports present. */
async function shown(): Promise<readonly string[]> {
  const sockets = await Promise.all([GRPC, REMOTING].map(handshake));
  const names = sockets.map((socket) => String(socket.getPeerCertificate().subject.CN));
  for (const socket of sockets) socket.destroy();
  return names;
}
