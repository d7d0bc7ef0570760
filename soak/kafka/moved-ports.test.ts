import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import type { PublishedKafkaSettings } from '../../test/e2e/apps/kafka-published';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { kafkaClient, roundTrip } from '../../test/e2e/traffic/kafka';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { KafkaLogin } from '../../test/e2e/kafka/client-process';
import { buildFrugalImage } from '../../test/e2e/kafka/frugal-servers';

// Each test continues from the state that the previous one left.
const PREFIX = 'e2e-moved-ports';
const SUBNET = '172.31.90.0/24';
const IMAGE = `${PREFIX}:brief`;
const PORTS = [29_291, 29_292, 29_293];
const BROKERS = [1, 2, 3].map((number) => `${PREFIX}-it-${number}`);
/** If a port opened only after the roll-out, clients would wait for longer than two restarts. */
const MOST_WAIT_SECONDS = 10;

const on = (address: string): string[] => PORTS.map((port) => `${address}:${port}`);
const [PREVIOUS, MOVED] = [on('127.0.0.1'), on('127.0.0.2')];
const deployment = new Deployment<PublishedKafkaSettings>(
  {
    prefix: PREFIX,
    subnet: SUBNET,
    published: PREVIOUS,
    images: { kafka: IMAGE, proxy: engineImages().proxy },
  },
  'kafka-published',
);
let login: KafkaLogin;

const forwarders = async (): Promise<string[]> =>
  (await deployment.leftovers()).filter((name) => name.includes('.port-')).sort();

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  await deployment.mustApply();
  const { password } = await deployment.outputs<{ password: string }>();
  login = { servers: [...PREVIOUS, ...MOVED], user: 'app', password };
});

afterAll(async () => {
  await deployment.remove();
  await run('docker', ['rmi', IMAGE]);
});

it('rejects swapping the ports of brokers, before any of them stops', async () => {
  const before = await containers(BROKERS);
  deployment.change({ published: [...PREVIOUS].reverse() });
  const { code, output } = await deployment.apply();
  expect(output).toContain('deploy with unused ports first');
  expect(code).toBe(1);
  expect(await containers(BROKERS)).toEqual(before);
});

it('takes a move back that was killed after its ports had opened', async () => {
  const before = await containers(await forwarders());
  deployment.change({ published: MOVED });
  await deployment.deployUntil(/broker-3 of \S+: published on 127\.0\.0\.2/);
  expect(await forwarders()).toHaveLength(6);
  deployment.change({ published: PREVIOUS });
  await deployment.mustApply();
  expect(await containers(await forwarders())).toEqual(before);
});

it('moves the ports to another address while a client goes on', async () => {
  const names = await forwarders();
  const client = kafkaClient(login, 'orders');
  onTestFinished(() => client.close());
  const traffic = await Traffic.start(client);
  deployment.change({ published: MOVED });
  await deployment.mustApply();
  await expectNoLoss('moved ports', traffic, MOST_WAIT_SECONDS);
  expect(await forwarders()).toEqual(names);
  expect(await roundTrip({ ...login, servers: MOVED }, 'orders')).toEqual({ sent: 6, read: 6 });
  expect((await deployment.plan()).output).toContain('No changes.');
});
