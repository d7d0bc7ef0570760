import { describe, expect, it, onTestFinished } from 'vitest';
import { EcsProd } from './ecs/prod';
import { Outputs } from './support/deployment';
import { asLastDevice, declareDevices } from './support/devices';
import { rollOutDeployment } from './support/roll-out-deployment';
import { connect, publish } from './support/traffic';

const USERS = 10_000;

async function expectPublishing(outputs: Outputs): Promise<void> {
  const login = asLastDevice(outputs);
  expect(login.administrator_name).toBe(`device-${USERS}`);
  const connection = connect(login);
  expect((await publish(connection, 'orders', 1)).confirmed).toHaveLength(1);
  await connection.close();
}

describe('10,000 users with passwords of their own', () => {
  it('are deployed with a new cluster on Docker', async () => {
    const deployment = rollOutDeployment({ prefix: 'e2e-users', subnet: '172.30.224.0/24', proxies: false });
    onTestFinished(() => deployment.remove());
    declareDevices(deployment.directory, USERS);
    await deployment.mustApply();
    await expectPublishing(await deployment.outputs());
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('are added to a running machine', async () => {
    const prod = await EcsProd.start('e2e-devices', '172.30.208.0/20');
    onTestFinished(() => prod.remove());
    prod.change({ hosts: 1 });
    const { code, output } = await prod.environments.deploy('prod');
    expect(code, output).toBe(0);
    declareDevices(prod.environments.directory, USERS);
    await prod.deploy();
    await expectPublishing(prod.outputs);
  });
});
