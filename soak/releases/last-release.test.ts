// Upgrades deployments of the last release that hold a backlog. soak/upgrades has the other products on Docker.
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
import { listContainers, listPurchases, listStarts } from './machine-changes';

const PROGRAM = 'test/e2e/apps/last-release';
const LIMIT_MILLISECONDS = 2_400_000;
/** The containers that the changelog says will restart, by product. */
const RESTARTED: Partial<Record<LastReleaseSettings['product'], RegExp>> = { rocketmq: /./, kafka: /mirror/ };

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
  'keeps the machines and the backlog of %s on ECS, and restarts only what the changelog says',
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
    const [purchases, since] = [listPurchases(cloud.provider), Date.now()];
    await deployment.mustApply();
    expect(listPurchases(cloud.provider)).toEqual(purchases);
    const instances = cloud.provider.resources('alicloud_instance');
    expect(instances).toHaveLength(3);
    for (const name of instances.map(({ values }) => values['instance_name'] as string)) {
      const machine = cloud.instances.machine(name);
      const expected = (await listContainers(machine)).filter((each) =>
        RESTARTED[product]?.test(`${name} ${each}`),
      );
      expect(await listStarts(machine, since), name).toEqual(expected);
    }
    await expectSettled(deployment);
  },
  LIMIT_MILLISECONDS,
);
