import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe } from 'vitest';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import type { MovedSettings } from '../../test/e2e/apps/moved';
import { Deployment } from '../../test/e2e/support/deployment';
import { defineMoveSteps } from '../../test/e2e/support/move-steps';

const subnet = '172.26.224.0/22';

describe.each(['ecs', 'shared-ecs'] as const)('on %s', (platform) => {
  const deployment = new Deployment<MovedSettings>(
    { prefix: 'in-cloud', subnet, platform, isProtected: true },
    'moved',
  );
  let network: MachineNetwork;
  let cloud: MachineCloud;

  beforeAll(async () => {
    network = await MachineNetwork.create('e2e-split-ecs', subnet);
    const servicesFolder = mkdtempSync(join(deployment.directory, '.services-'));
    cloud = await startMachineCloud(network, undefined, { servicesFolder });
    deployment.environment = cloud.environment;
  });

  afterAll(async () => {
    cloud.stop();
    await network.remove();
    await deployment.remove();
  });

  defineMoveSteps(deployment);
});
