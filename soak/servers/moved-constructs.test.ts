import { afterAll, assert, beforeAll, expect, it } from 'vitest';
import { Servers } from '../../simulator/lib';
import type { MovedSettings } from '../../test/e2e/apps/moved';
import { Deployment } from '../../test/e2e/support/deployment';
import { defineMoveSteps } from '../../test/e2e/support/move-steps';
import { removeImages } from '../../test/e2e/support/test-images';
import { parseVersions } from '../../test/e2e/support/versions';
import { ask } from '../../test/e2e/valkey/replication';

/** Is part of each image's name, so no other deploy on this engine uses these images. */
const LABEL = 'e2e-new-server';
const subnet = '172.25.87.0/24';
const deployment = new Deployment<MovedSettings>(
  { prefix: 'on-servers', subnet, platform: { machines: [], sshConfig: '' }, isProtected: false },
  'moved',
);
let servers: Servers;

beforeAll(async () => {
  servers = await Servers.start('e2e-split-servers', subnet, { count: 4 });
});

afterAll(async () => {
  await servers.remove();
  await deployment.remove();
  await removeImages(`cdktf-brokers/*:*-${LABEL}-*`);
});

/** Deploys without the machine at this index. */
async function deployWithout(index: number): Promise<void> {
  const machines = servers.logins.filter((_, each) => each !== index);
  await deployment.outputOf({ platform: { machines, sshConfig: servers.sshConfig, imageUpdates: LABEL } });
}

it('gives a new server the updated image of the others, and their data, without Docker', async () => {
  const listImages = async (): Promise<unknown[]> =>
    parseVersions(await deployment.succeeds('versions', '--json')).map(({ image }) => image?.id);
  await deployWithout(3);
  const { password, addresses } = await deployment.outputs<{ password: string; addresses: string[] }>();
  const login = { port: 6379, username: 'app', password };
  await Promise.any(addresses.map((host) => ask({ ...login, host }, 'SET', 'copied', 'yes')));
  const before = await listImages();
  const [, , lost, added] = servers.machines;
  assert(lost && added);
  await lost.powerOff();
  deployment.environment['DOCKER_HOST'] = `unix://${deployment.directory}/no-docker.sock`;
  await deployWithout(2).finally(() => delete deployment.environment['DOCKER_HOST']);
  expect(await listImages()).toEqual(before);
  expect(await added.execOrThrow("docker ps --format '{{.Image}}'")).toContain(LABEL);
  expect(await ask({ ...login, host: added.address }, 'GET', 'copied')).toBe('yes');
});

defineMoveSteps(deployment);
