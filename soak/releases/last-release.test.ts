// Upgrades deployments of the last release that hold a backlog, and had no feature flag. soak/upgrades has all
// products on Docker, with the flags.
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/load';
import { MachineNetwork, startMachineCloud } from '../../simulator/lib';
import type { LastReleaseSettings } from '../../test/e2e/apps/last-release';
import { PREVIOUS_RELEASE } from '../../test/e2e/contract/upgrade';
import { startsDuring } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { BACKLOGS } from './backlogs';
import { expectOneStartEach, listPurchases } from './machine-changes';

const PROGRAM = 'test/e2e/apps/last-release';
const LIMIT_MILLISECONDS = 2_400_000;

let earlier: EarlierVersion;

beforeAll(async () => {
  earlier = await EarlierVersion.at(PREVIOUS_RELEASE, { onEngine: false, program: `${PROGRAM}.ts` });
});

afterAll(() => {
  earlier.remove();
});

/** Deploys the last release, switches to this one's program, and leaves a backlog. */
async function deployEarlier(deployment: Deployment<LastReleaseSettings>): Promise<void> {
  deployment.use(earlier.compiled(PROGRAM));
  await deployment.mustApply();
  deployment.use(join(ROOT, 'dist', `${PROGRAM}.js`));
  await BACKLOGS[deployment.settings.product].fill(deployment);
}

async function expectSettled(deployment: Deployment<LastReleaseSettings>): Promise<void> {
  await BACKLOGS[deployment.settings.product].expectKept(deployment);
  await deployment.succeeds('status');
  expect((await deployment.plan()).output).toContain('No changes.');
}

it(
  "keeps the order of RocketMQ's backlog on Docker, and restarts each server once",
  async () => {
    const place = { prefix: 'e2e-last', subnet: '172.26.190.0/24' };
    const deployment = new Deployment<LastReleaseSettings>({
      ...place,
      platform: 'Docker',
      product: 'rocketmq',
    });
    onTestFinished(() => deployment.remove());
    await deployEarlier(deployment);
    const started = await startsDuring(await deployment.leftovers(), () => deployment.mustApply());
    expect(started).toEqual([...new Set(started)]);
    expect(started.filter((name) => name.includes('-broker-'))).toHaveLength(4);
    await expectSettled(deployment);
  },
  LIMIT_MILLISECONDS,
);

it.each([
  ['rabbitmq', '172.25.192.0/22'],
  ['valkey', '172.25.196.0/22'],
  ['rocketmq', '172.25.200.0/22'],
  ['kafka', '172.25.204.0/22'],
] as const)(
  'keeps the machines and the backlog of %s on ECS, and restarts each service once',
  async (product, subnet) => {
    const deployment = new Deployment<LastReleaseSettings>({
      prefix: 'e2e-ecs',
      subnet,
      platform: 'ECS',
      product,
    });
    const network = await MachineNetwork.create(`e2e-last-${product}`, subnet);
    const servicesFolder = mkdtempSync(join(deployment.directory, 'services-'));
    const cloud = await startMachineCloud(network, undefined, { servicesFolder });
    onTestFinished(async () => {
      cloud.stop();
      await network.remove();
      await deployment.remove();
    });
    deployment.environment = { ...cloud.environment, HOME: deployment.directory };
    await deployEarlier(deployment);
    const purchases = listPurchases(cloud.provider);
    const machines = cloud.provider
      .resources('alicloud_instance')
      .map(({ values }) => cloud.instances.machine(values['instance_name'] as string));
    expect(machines).toHaveLength(3);
    await expectOneStartEach(machines, () => deployment.mustApply());
    expect(listPurchases(cloud.provider)).toEqual(purchases);
    await expectSettled(deployment);
  },
  LIMIT_MILLISECONDS,
);
