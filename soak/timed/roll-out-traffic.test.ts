import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { anotherBuild } from '../../test/e2e/support/another-build';
import { endpointOf } from '../../test/e2e/support/broker';
import { CommandResult, must, run } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { brokersOf, proxiesOf } from '../../test/e2e/support/local-cluster';
import { reachability } from '../../test/e2e/support/probe';
import { expectOneAfterTheOther, linesOfHosts } from '../support/rolled-hosts';
import { RollOutOutputs, rollOutDeployment } from '../../test/e2e/support/roll-out-deployment';
import { expectNoLoss, expectServed, SteadyTraffic } from '../../test/e2e/support/steady-traffic';
import { connect, publish } from '../../test/e2e/support/traffic';
import { frugalImages } from '../../test/e2e/support/test-images';

const PREFIX = 'e2e-rt';
const MEMORY_MIB = 1050;
const images = frugalImages();
const deployment = rollOutDeployment({ prefix: PREFIX, subnet: '172.30.17.0/24', images });
const BROKERS = brokersOf(PREFIX) as [string, string, string];
const made: string[] = [];
let outputs: RollOutOutputs;
/** Clients that publish and consume throughout a test. */
let traffic: SteadyTraffic;

/** Builds a new variant of an image, and returns its name. */
async function built(image: string): Promise<string> {
  const name = `cdktf-brokers-test/another-build:${PREFIX}-${made.length}`;
  await anotherBuild(image, name);
  made.push(name);
  return name;
}

/** Deploys, and returns the lines that the agent printed, in order. */
async function deploy(): Promise<readonly string[]> {
  const { code, output } = await deployment.apply();
  expect(code, output).toBe(0);
  return linesOfHosts(output, PREFIX);
}

/**
 * The order in which the proxies must be replaced, according to their logs. The proxy that held the virtual
 * IP comes last, so that the address moves only once. The address may have moved since the deploy began, e.g.
 * on a machine that is too busy to announce it.
 */
function standbyFirst(proxies: readonly string[], logs: readonly CommandResult[]): readonly string[] {
  const states = logs.map(({ output }) => [...output.matchAll(/Entering (\w+) STATE/g)].at(-1)?.[1]);
  expect([...states].sort()).toEqual(['BACKUP', 'MASTER']);
  return states[0] === 'BACKUP' ? proxies : [...proxies].reverse();
}

beforeAll(async () => {
  await deployment.mustApply();
  outputs = await deployment.outputs();
});

beforeEach(() => {
  traffic = new SteadyTraffic(outputs, 'orders');
});

afterAll(async () => {
  await deployment.remove();
  for (const image of made) await must('docker', 'rmi', image);
});

describe('another build of the images, and another memory limit', () => {
  it('roll over the hosts one by one, and connections fail only while the virtual IP moves', async () => {
    const before = await containers(BROKERS);
    const proxies = proxiesOf(PREFIX);
    const logs = Promise.all(proxies.map((proxy) => run('docker', ['logs', '--follow', proxy])));
    const [rabbitmq, proxy] = [await built(images.rabbitmq), await built(images.proxy)];
    deployment.change({ images: { ...images, rabbitmq, proxy }, memoryMiB: MEMORY_MIB });
    let lines: readonly string[] = [];
    const reached = await reachability(outputs.amqp_endpoint, async () => {
      lines = await deploy();
    });
    await expectServed('other containers for three brokers and two proxies', traffic);

    expectOneAfterTheOther(lines, BROKERS, /: replaced \(image, memoryMiB\)$/);
    const after = await containers(BROKERS);
    const id = await must('docker', 'image', 'inspect', '--format', '{{.Id}}', rabbitmq);
    expect(after.map(({ image }) => image)).toEqual([id, id, id]);
    expect(after.filter(({ id: one }) => before.some(({ id: other }) => one === other))).toEqual([]);
    const limits = await must('docker', 'inspect', '--format', '{{.HostConfig.Memory}}', ...BROKERS);
    expect(limits.split('\n')).toEqual(BROKERS.map(() => String(MEMORY_MIB * 1024 * 1024)));

    expectOneAfterTheOther(lines, standbyFirst(proxies, await logs), /proxy-\d: replaced \(image\)$/);
    console.log(`${reached.attempts} connections, ${reached.failed} failed`);
    expect(reached.attempts).toBeGreaterThan(500);
    expect(reached.failedWithin).toBeLessThan(1000);
  });
});

describe('a setting that raises an alarm', () => {
  it('fails at its end; publishers wait, consumers do not, until a deploy takes it back', async () => {
    const stock = connect(outputs);
    await publish(stock, 'stock', 3);
    await stock.close();
    // A deploy would reject this limit in the option diskFreeLimit.
    const uncheckedLines = ['disk_free_limit.absolute = 9000000MiB'];
    expect(await deployment.errorOf({ uncheckedLines })).toContain('clients cannot write: a disk alarm');
    // An alarm applies to the whole cluster.
    const { count } = traffic;
    const others = await Promise.all(BROKERS.slice(1).map(endpointOf));
    for (const amqp_endpoint of [outputs.amqp_endpoint, ...others]) {
      const connection = connect({ ...outputs, amqp_endpoint });
      const taken = await connection.basicGet({ queue: 'stock', noAck: true });
      expect(taken).toMatchObject({ routingKey: 'stock' });
      await connection.close();
    }
    expect(traffic.count).toBe(count);

    deployment.change({ uncheckedLines: undefined });
    await deployment.mustApply();
    await traffic.goesOn();
    await expectNoLoss('an alarm of all brokers', traffic);
  });
});
