import { afterAll, beforeAll, expect, it } from 'vitest';
import { Servers } from '../../simulator/lib';
import type { MovedSettings } from '../../test/e2e/apps/moved';
import { Deployment } from '../../test/e2e/support/deployment';
import { defineMoveSteps } from '../../test/e2e/support/move-steps';

const subnet = '172.25.87.0/24';
const deployment = new Deployment<MovedSettings>(
  { prefix: 'on-servers', subnet, platform: { machines: [], sshConfig: '' }, isProtected: false },
  'moved',
);
let servers: Servers;

beforeAll(async () => {
  servers = await Servers.start('e2e-split-servers', subnet);
  deployment.change({ platform: { machines: servers.logins, sshConfig: servers.sshConfig } });
});

afterAll(async () => {
  await servers.remove();
  await deployment.remove();
});

defineMoveSteps(deployment);

it('leaves no container on the servers', async () => {
  for (const machine of servers.machines) expect(await machine.must('docker ps --quiet')).toBe('');
});
