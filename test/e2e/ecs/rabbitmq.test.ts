import { describeApplications } from './applications';
import { describeMachines } from './machines';
import { EcsProd } from './prod';
import { describeRepairs } from './repairs';
import { describeFailingDeploys } from './failing-deploys';

let prod: EcsProd;

beforeAll(async () => {
  prod = await EcsProd.start('e2e-ecs', '172.30.32.0/20');
});

afterAll(async () => {
  await prod.remove();
});

// prod.test.ts checks this first deploy in more detail.
describe('an environment', () => {
  it('is healthy when its deploy ends', async () => {
    const deployed = await prod.environments.deploy('prod');
    expect(deployed.code, deployed.output).toBe(0);
    await prod.instances.ready(prod.hosts, 1);
  });
});

describeMachines(() => prod);
describeRepairs(() => prod);
describeFailingDeploys(() => prod);
describeApplications(() => prod);

describe('an environment that is destroyed after all that', () => {
  it('leaves nothing', async () => {
    const destroyed = await prod.environments.destroy('prod');
    expect(destroyed.code, destroyed.output).toBe(0);
    expect(prod.provider.size()).toBe(0);
  });
});
