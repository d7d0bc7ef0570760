import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { issueServerCertificate } from '../../lib/certificates/issue';
import { eventually, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { containers } from '../../test/e2e/support/containers';
import { frugalImages, provideImages } from '../../test/e2e/support/test-images';
import { shownCertificate } from '../../test/e2e/support/tls-client';
import { KafkaAdmin } from '../../test/e2e/kafka/administration';
import { KafkaLogin } from '../../test/e2e/kafka/client-process';
import { DayTwoCluster } from './day-two-cluster';
import { buildFrugalImage, FEW_PARTITIONS } from '../../test/e2e/kafka/frugal-servers';
import { kafkaClient, roundTrip } from '../../test/e2e/traffic/kafka';
import { Traffic } from '../../test/e2e/traffic/traffic';

const PREFIX = 'e2e-kafka-tls';
const IMAGE = `${PREFIX}:${engineImages().kafka.split(':').at(-1)}`;
const BROKER = `${PREFIX}-kafka-1`;
const [ADDRESS, PUBLISHED_ABOVE] = ['172.26.31.50', 29_190];

const cluster = new DayTwoCluster({
  prefix: PREFIX,
  subnet: '172.26.31.0/24',
  images: { kafka: IMAGE, proxy: frugalImages().proxy },
  hosts: 1,
  addresses: [ADDRESS],
  dedicatedControllers: { hosts: 5 },
  settings: FEW_PARTITIONS,
  topics: { orders: {} },
  publishedAbove: PUBLISHED_ABOVE,
});
const issue = (name: string, ...hosts: readonly string[]) =>
  issueServerCertificate({ folder: join(cluster.directory, 'certificates'), name, hosts });
const pair = issue('first', '127.0.0.1', ADDRESS);
const authority = readFileSync(pair.authority.certificate, 'utf8');
const login = async (...who: Parameters<DayTwoCluster['login']>): Promise<KafkaLogin> => ({
  ...(await cluster.login(...who)),
  authority,
});

beforeAll(async () => {
  await provideImages();
  await buildFrugalImage(IMAGE);
  await cluster.deployed({ pair });
});

afterAll(async () => {
  await cluster.remove();
  await run('docker', ['rmi', IMAGE]);
});

describe('a Kafka broker with TLS, a published port and dedicated controllers', () => {
  it('accepts clients through the published port and inside the network, and none without TLS', async () => {
    for (const way of ['forwarded', 'bootstrap'] as const)
      expect(await roundTrip(await login('app', way), 'orders', { count: 10 })).toEqual({
        sent: 10,
        read: 10,
      });
    const plain = { ...(await cluster.login('app')), settings: { 'max.block.ms': '5000' } };
    expect((await roundTrip(plain, 'orders', { count: 1 })).error).toContain('TimeoutException');
  });

  it('rejects a certificate without the published address', async () => {
    const other = issue('other', 'other.example.com');
    expect(await cluster.refused({ pair: other })).toContain('its certificate does not name 127.0.0.1');
    cluster.change({ pair });
  });

  it('shows a renewed certificate on both listeners without a restart', async () => {
    const before = await containers([BROKER]);
    const traffic = await Traffic.start(kafkaClient(await login('app', 'forwarded'), 'orders'));
    const renewed = issue('renewed', '127.0.0.1', ADDRESS, 'kafka.example.com');
    await cluster.deployed({ pair: renewed });
    const { fingerprint256 } = new X509Certificate(readFileSync(renewed.certificate));
    for (const [host, port] of [
      [ADDRESS, 9092],
      ['127.0.0.1', PUBLISHED_ABOVE + 1],
    ] as const)
      expect(await shownCertificate({ host, port, ca: authority })).toBe(fingerprint256);
    expect(await containers([BROKER])).toEqual(before);
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });

  it('shrinks from five controllers to three, while those three restart for a setting', async () => {
    const before = await containers([BROKER]);
    const controllerProperties = { 'broker.session.timeout.ms': 10_000 };
    const output = await cluster.deployed({ dedicatedControllers: { hosts: 3 }, controllerProperties });
    expect(output.match(/controller-\d: restarting/g)).toHaveLength(3);
    expect(await containers([BROKER])).toEqual(before);
    const admin = new KafkaAdmin(await login('administrator', 'forwarded'));
    await eventually('three voters', 120, () => admin.whole(3)).finally(() => admin.close());
  });

  it('applies a new inter-node password by stopping all servers', async () => {
    await cluster.renew('inner-password');
    const previousLog = run('docker', ['logs', '--follow', '--tail=0', BROKER]);
    expect(await cluster.deployed()).toContain('inner-password changes');
    // The controllers get the new password first, so they cannot approve the broker's controlled shutdown.
    expect((await previousLog).output).toContain('stopping without it');
    expect(await roundTrip(await login('app', 'forwarded'), 'orders', { count: 10 })).toEqual({
      sent: 10,
      read: 10,
    });
  });
});
