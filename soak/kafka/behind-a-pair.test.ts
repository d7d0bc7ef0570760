import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import type { KafkaPairSettings } from '../../test/e2e/apps/kafka-pair';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { kafkaClient, roundTrip } from '../../test/e2e/traffic/kafka';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { KafkaLogin } from '../../test/e2e/kafka/client-process';
import { buildFrugalImage } from '../../test/e2e/kafka/frugal-servers';

// Each test continues from the state that the previous one left.
const PREFIX = 'e2e-kafka-pair';
const IMAGE = `${PREFIX}:brief`;
const FIRST = { hosts: 3, controllerThreads: 4, segmentMilliseconds: '86400000' };
const deployment = new Deployment<KafkaPairSettings>(
  {
    prefix: PREFIX,
    subnet: '172.31.97.0/24',
    images: { kafka: IMAGE, proxy: engineImages().proxy },
    ...FIRST,
  },
  'kafka-pair',
);
let login: KafkaLogin;

/** Deploys under traffic, and returns what was printed. */
async function deployWithTraffic(hosts: number): Promise<string> {
  const client = kafkaClient(login, 'orders', 4);
  onTestFinished(() => client.close());
  const traffic = await Traffic.start(client);
  deployment.change({ ...FIRST, hosts });
  const { code, output } = await deployment.apply();
  expect(code, output).toBe(0);
  await expectNoLoss(`${hosts} brokers behind a pair`, traffic);
  return output;
}

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  await deployment.mustApply();
  const { servers, password } = await deployment.outputs<KafkaLogin>();
  login = { servers, password, user: 'app' };
});

afterAll(async () => {
  await deployment.remove();
  await run('docker', ['rmi', IMAGE]);
});

it("is reachable through the pair when its deploy ends, with the user's clientProperties", async () => {
  const { properties } = await deployment.outputs<{ properties: Record<string, string> }>();
  const given = { servers: 'nowhere.invalid:1', user: 'nobody', password: 'wrong', settings: properties };
  expect(await roundTrip(given, 'orders')).toEqual({ sent: 6, read: 6 });
});

it('stops no dedicated controller for a deploy with a bad topic', async () => {
  const before = await containers([`${PREFIX}-it-controller-1`]);
  deployment.change({ controllerThreads: 5, segmentMilliseconds: 'soon' });
  const { code, output } = await deployment.apply();
  expect(output).toContain('Invalid value soon for configuration segment.ms');
  expect(code).toBe(1);
  expect(await containers([`${PREFIX}-it-controller-1`])).toEqual(before);
});

it('opens the port of a new broker before partitions move there', async () => {
  const output = await deployWithTraffic(4);
  expect(output.slice(0, output.search(/: moved /))).toMatch(/proxy_roll-out\S*: Creation complete/);
  expect(output).toMatch(/moved .* to broker .*4/);
});

it('closes the port of a removed broker after it has left', async () => {
  const output = await deployWithTraffic(3);
  expect(output.slice(0, output.search(/proxy-\d: (?:changed|replaced)/))).toMatch(
    /kafka-pair-it_members\S*: Destruction complete/,
  );
  expect((await deployment.plan()).output).toContain('No changes.');
});
