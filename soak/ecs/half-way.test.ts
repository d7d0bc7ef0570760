import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { eventually } from '../../scripts/command';
import { EcsProd, inCluster } from '../../test/e2e/ecs/prod';
import { BROKERS } from '../../test/e2e/support/prod-settings';
import { joinLines } from '../../test/e2e/support/terraform-output';
import { connect, drain, publish } from '../../test/e2e/support/traffic';

const MESSAGES = 100;
const [FIRST = '', SECOND = '', LAST = ''] = BROKERS;
let prod: EcsProd;

beforeAll(async () => {
  prod = await EcsProd.start('e2e-half', '172.30.176.0/20');
  const { code, output } = await prod.environments.deploy('prod');
  if (code !== 0) throw new Error(output);
});

afterEach(() => vi.unstubAllEnvs());
afterAll(() => prod.remove());

/** Expects that after `problem` the cluster is healthy and still has the earlier messages. */
async function expectHealed(problem: () => Promise<void>): Promise<void> {
  const before = connect(prod.outputs);
  expect((await publish(before, 'orders', MESSAGES)).confirmed).toHaveLength(MESSAGES);
  await before.close();
  await problem();
  expect(await prod.membersOf('orders')).toEqual(BROKERS);
  const after = connect(prod.outputs);
  expect((await drain(after, 'orders', MESSAGES)).size).toBe(MESSAGES);
  await after.close();
  await prod.expectNoChanges();
}

/** Deploys while the next `times` new machines fail to boot. Returns the output of the deploy. */
async function deployWithoutBoot(times: number, changes: object): Promise<string> {
  prod.provider.faults.add({ kind: 'no-boot', times });
  vi.stubEnv('BROKERS_BOOT_SECONDS', '5');
  const said = await prod.failingDeploy(changes);
  vi.unstubAllEnvs();
  return said;
}

describe('a machine that never boots', () => {
  it('keeps no queue from the others, and another machine takes over its disk', () =>
    expectHealed(async () => {
      await prod.instances.lose(LAST, 'kept');
      const said = await deployWithoutBoot(1, inCluster({ queues: { orders: {}, returns: {} } }));
      expect(said).toContain(`${LAST}: the Cloud Assistant agent did not respond within 5 s`);
      expect(await prod.membersOf('returns')).toEqual(expect.arrayContaining([FIRST, SECOND]));
      const { code, output } = await prod.replace(LAST);
      expect(code, output).toBe(0);
      expect(await prod.membersOf('returns')).toEqual(BROKERS);
    }));

  it('keeps no queue from a group that grows, and goes when the growth is taken back', () =>
    expectHealed(async () => {
      const said = await deployWithoutBoot(2, inCluster({ hosts: 5, queues: { orders: {}, invoices: {} } }));
      expect(said).toContain('prod-rabbitmq-5: the Cloud Assistant agent did not respond');
      expect(await prod.membersOf('invoices')).toEqual(BROKERS);
      await prod.deploy(inCluster({ hosts: 3 }));
      expect(prod.provider.resources('alicloud_instance')).toHaveLength(3);
    }));
});

it('a deploy that loses its network after a drain is finished by the next one', () =>
  expectHealed(async () => {
    const { executions, faults } = prod.provider;
    const before = executions.length;
    const failing = prod.failingDeploy(inCluster({ heartbeatSeconds: 61 }));
    await eventually('a broker is drained', 300, () =>
      Promise.resolve(executions.slice(before).find(({ name }) => name.includes('rabbitmq-node drain'))),
    );
    faults.add({ kind: 'lost-answer', times: Infinity });
    expect(await failing).toMatch(/ECONNRESET|socket hang up/);
    faults.clear();
    const lines = await prod.deploy();
    expect(lines.filter((line) => line.includes(': restarting '))).toHaveLength(3);
  }));

it('of two machines that Terraform is told to replace at once, the second keeps its disk and its broker', () =>
  expectHealed(async () => {
    const ids = (): string[] => BROKERS.map((host) => prod.instances.instance(host).id);
    const before = ids();
    const { code, output } = await prod.replace(SECOND, LAST);
    expect(code).not.toBe(0);
    expect(joinLines(output)).toContain('keeps its machine: deploy until all hosts are healthy');
    await prod.deploy();
    expect(ids().filter((id) => before.includes(id))).toHaveLength(2);
  }));
