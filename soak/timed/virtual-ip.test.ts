import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freeze } from '../../test/e2e/checker/host-faults';
import { eventually, must, run } from '../../scripts/command';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { LocalCluster, proxiesOf } from '../../test/e2e/support/local-cluster';
import { reachability } from '../../test/e2e/support/probe';
import { frugalImages } from '../../test/e2e/support/test-images';

const PREFIX = 'e2e-vip';
const PROXIES = proxiesOf(PREFIX);

const deployment = new Deployment({
  prefix: PREFIX,
  subnet: '172.30.11.0/24',
  rabbitmqImage: frugalImages().rabbitmq,
});
let outputs: Outputs;
let local: LocalCluster;

async function start(proxy: string): Promise<void> {
  await must('docker', 'start', proxy);
  await eventually(`${proxy} runs again`, 30, async () =>
    (await run('docker', ['exec', proxy, '/opt/brokers/bin/proxy-ready'])).code === 0 ? true : undefined,
  );
}

async function makeHolder(proxy: string): Promise<void> {
  const current = await local.holder();
  if (current === proxy) return;
  await must('docker', 'stop', '--time', '30', current);
  await start(current);
  expect(await local.holder()).toBe(proxy);
}

beforeAll(async () => {
  await deployment.mustApply();
  outputs = await deployment.outputs();
  local = new LocalCluster(PREFIX, outputs);
});

afterAll(async () => {
  await deployment.remove();
});

describe('the virtual IP', () => {
  it('moves in under 1 s when its holder is killed and stays when the old holder returns', async () => {
    const first = await local.holder();
    const { gap, attempts } = await reachability(outputs.amqp_endpoint, async () => {
      await must('docker', 'kill', '--signal', 'KILL', first);
      await eventually('the other proxy holds the address', 10, async () =>
        (await local.holders()).some((proxy) => proxy !== first) ? true : undefined,
      );
      await new Promise((resolve) => setTimeout(resolve, 500));
    });
    console.log(`killed ${first}: no connection for ${gap.toFixed(0)} ms (${attempts} attempts)`);
    // Less than two intervals would mean that nothing was measured.
    expect(gap).toBeGreaterThan(20);
    expect(gap).toBeLessThan(1000);
    const second = await local.holder();
    expect(second).not.toBe(first);

    await start(first);
    const until = Date.now() + 3000;
    while (Date.now() < until) expect(await local.holders()).toEqual([second]);
  });

  it('moves without a failed connection when its holder is stopped in an orderly way', async () => {
    const first = await local.holder();
    const { failed, gap } = await reachability(outputs.amqp_endpoint, async () => {
      await must('docker', 'stop', '--time', '30', first);
      await local.holder();
    });
    console.log(`stopped ${first}: ${failed} failed connections, longest wait ${gap.toFixed(0)} ms`);
    expect(failed).toBe(0);
    expect(await local.holder()).not.toBe(first);
    await start(first);
  });

  it.each(PROXIES)('is held once after %s was paused and resumed', async (paused) => {
    await makeHolder(paused);
    await freeze(paused);
    const [other = ''] = PROXIES.filter((proxy) => proxy !== paused);
    await eventually('the other proxy takes over', 10, async () => {
      const listing = await run('docker', ['exec', other, 'cat', '/proc/net/fib_trie']);
      return listing.stdout.includes(`${outputs.amqp_endpoint.split(':')[0] ?? ''}\n`) ? true : undefined;
    });
    const resumed = performance.now();
    await must('docker', 'unpause', paused);
    let doubled = 0;
    const { gap, failed } = await reachability(outputs.amqp_endpoint, async () => {
      while (performance.now() - resumed < 4000) {
        const since = performance.now() - resumed;
        if ((await local.holders()).length > 1) doubled = since;
      }
    });
    console.log(
      `resumed ${paused}: last seen twice ${doubled.toFixed(0)} ms after, ${failed} failed connections, longest wait ${gap.toFixed(0)} ms`,
    );
    expect(doubled).toBeLessThan(1000);
    expect(await local.holders()).toHaveLength(1);
    expect(gap).toBeLessThan(1000);
  });
});
