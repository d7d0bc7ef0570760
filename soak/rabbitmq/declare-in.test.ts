// Declares from other stacks on each platform with machines. test/e2e/shared.test.ts covers Docker.
import { expect, it, onTestFinished } from 'vitest';
import { PLAN_CHECKS_HOSTS } from '../../lib/core/model/feature-flags';
import { MachineNetwork, Registry, Servers, startMachineCloud } from '../../simulator/lib';
import type { DeclareInSettings } from '../../test/e2e/apps/declare-in';
import { Deployment } from '../../test/e2e/support/deployment';
import { frugalImages } from '../../test/e2e/support/test-images';

async function runLifeCycle(settings: Omit<DeclareInSettings, 'prefix'>, environment = {}): Promise<void> {
  const deployment = new Deployment<DeclareInSettings>(
    { prefix: 'e2e-declaring', ...settings },
    'declare-in',
  );
  onTestFinished(() => deployment.remove());
  deployment.environment = { ...environment, HOME: deployment.directory };
  deployment.setContext({ [PLAN_CHECKS_HOSTS]: true });
  const cdktf = async (...args: string[]): Promise<string> => {
    const { code, output } = await deployment.cdktf(...args, '--auto-approve', '--skip-provider-lock');
    expect(code, output).toBe(0);
    return output;
  };
  const control = (...args: string[]) => deployment.succeeds('cli', 'orders', '--', 'rabbitmqctl', ...args);
  await cdktf('deploy', 'local');
  deployment.change({ isMoved: true });
  expect(await cdktf('deploy', 'local')).toContain('user billing is kept for stack billing');
  expect(await control('list_users')).toContain('billing');
  await deployment.succeeds('status', 'local');
  expect(await cdktf('deploy', '*')).not.toContain('Check block');
  await control('delete_user', 'billing');
  const deployBilling = () => cdktf('deploy', 'billing', '--ignore-missing-stack-dependencies');
  expect(await deployBilling()).toContain('user billing is missing');
  const next = await deployBilling();
  expect(next).toContain('No changes');
  expect(next).not.toContain('Check block');
  await control('delete_user', 'shipping');
  expect(await deployment.succeeds('repair', 'shipping')).toContain('matches the code again');
  await cdktf('destroy', 'billing');
  expect((await control('list_users')).match(/billing|shipping/g)).toEqual(['shipping']);
  expect((await deployment.applyDestroy()).code).toBe(0);
  expect(await cdktf('destroy', 'shipping')).toContain('no longer exists');
}

it('declares, repairs and removes over SSH', async () => {
  const subnet = '172.25.196.0/24';
  const servers = await Servers.start('e2e-declare-in-servers', subnet, { count: 1 });
  onTestFinished(() => servers.remove());
  const platform = { machines: servers.logins, sshConfig: servers.sshConfig };
  await runLifeCycle({ subnet, image: frugalImages().rabbitmq, platform });
});

it.for(['own', 'shared'])('declares, repairs and removes on %s ECS machines', async (kind) => {
  const [subnet, image] = ['172.25.192.0/22', frugalImages().rabbitmq];
  const network = await MachineNetwork.create('e2e-declare-in-ecs', subnet);
  onTestFinished(() => network.remove());
  const cloud = await startMachineCloud(network);
  onTestFinished(() => {
    cloud.stop();
  });
  const registry = await Registry.start(network, { address: '172.25.195.5', images: [image] });
  const platform = { registry: registry.endpoint, isShared: kind === 'shared' };
  await runLifeCycle({ subnet, image: registry.nameOf(image), platform }, cloud.environment);
});
