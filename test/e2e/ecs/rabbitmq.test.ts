import { join } from 'node:path';
import { describeApplications } from './applications';
import { describeFailingDeploys } from './failing-deploys';
import { describeMachines } from './machines';
import { describePlans, HOST_WARNING } from './plans';
import { EcsProd, inCluster } from './prod';
import { describeRepairs } from './repairs';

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
    expect(deployed.output).not.toMatch(HOST_WARNING);
    await prod.instances.ready(prod.hosts, 1);
  });
});

describePlans(() => ({
  cloud: prod.cloud,
  project: prod.environments,
  stateFile: join(prod.environments.directory, 'terraform.prod.tfstate'),
  cluster: 'prod-rabbitmq',
  hostCount: 3,
  locate: (number) => ({ machine: `prod-rabbitmq-${number}`, container: 'rabbitmq' }),
  change: ({ queues, hosts }) => {
    prod.change(inCluster({ queues: Object.fromEntries(queues.map((name) => [name, {}])), hosts }));
  },
  diff: () => prod.environments.diff('prod'),
  plan: () => prod.environments.plan('prod'),
  apply: () => prod.environments.apply('prod'),
  startEmpty: () =>
    prod.environments.type(`BROKERS_START_EMPTY=prod-rabbitmq@${Date.now()} npx cdktf deploy prod`),
}));
describeMachines(() => prod);
describeRepairs(() => prod);
describeFailingDeploys(() => prod);
describeApplications(() => prod);

describe('an environment that is destroyed after all that', () => {
  it('leaves nothing, even if it may not run commands', async () => {
    prod.provider.faults.add({ kind: 'denied', action: 'ecs:RunCommand' });
    const destroyed = await prod.environments.destroy('prod');
    expect(destroyed.code, destroyed.output).toBe(0);
    expect(prod.provider.size()).toBe(0);
  });
});
