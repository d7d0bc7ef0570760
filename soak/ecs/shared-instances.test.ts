import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { resourcesIn } from '../../lib/rollout/status/stack-resources';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import type { SavedOutputs } from '../../test/e2e/apps/saved';
import type { SavedMachinesSettings } from '../../test/e2e/apps/saved-machines';
import { S3Service } from '../../test/e2e/backup/s3-service';
import { Deployment } from '../../test/e2e/support/deployment';
import { ask } from '../../test/e2e/valkey/replication';

const SUBNET = '172.25.44.0/24';
const MACHINES = [1, 2, 3].map((number) => `local-ecs-${number}`);

let network: MachineNetwork;
let cloud: MachineCloud;
let s3: S3Service;
let deployment: Deployment<SavedMachinesSettings>;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-shared-instances', SUBNET);
  s3 = await S3Service.create(`${network.gateway}:19003`, false);
  deployment = new Deployment(
    { prefix: 'e2e-shi', subnet: SUBNET, endpoint: s3.url, sharedType: 'ecs.g8i.large' },
    'saved-machines',
  );
  cloud = await startMachineCloud(network, undefined, { servicesFolder: deployment.directory });
  deployment.environment = { ...cloud.environment, HOME: deployment.directory };
  await deployment.mustApply();
  await tell('SET', 'greeting', 'hello');
});

afterAll(async () => {
  cloud.stop();
  await Promise.all([s3.remove(), network.remove(), deployment.remove()]);
});

/** Sends a write to all servers. Only the primary accepts it. */
async function tell(...command: readonly string[]): Promise<unknown> {
  const { addresses, password } = await deployment.outputs<SavedOutputs>();
  return Promise.any(
    addresses.map((host) => ask({ host, port: 6379, username: 'app', password }, ...command)),
  );
}

/** Deploys with new instances for `machines`. */
function replace(...machines: readonly string[]): Promise<string> {
  const { directory, environment } = deployment;
  const options = resourcesIn(join(directory, 'cdktf.out/stacks/local'))
    .filter(({ values }) => machines.some((name) => values['host_name'] === name))
    .map(({ name }) => `-replace=alicloud_instance.${name}`);
  deployment.environment = { ...environment, TF_CLI_ARGS_apply: options.join(' ') };
  return deployment.outputOf({}).finally(() => (deployment.environment = environment));
}

describe('shared machines with images from a bucket', () => {
  it('save by their role', async () => {
    const { code, output } = await deployment.brokers('backup', 'now');
    expect(code, output).toBe(0);
  });

  it('get another type one after the other', async () => {
    const sharedType = 'ecs.g8i.xlarge';
    const told = await deployment.outputOf({ sharedType });
    expect(told.match(/^\S+: (?:rebooting|is back)/gm)).toEqual(
      MACHINES.flatMap((name) => [`${name}: rebooting`, `${name}: is back`]),
    );
    expect(
      cloud.provider.resources('alicloud_instance').map(({ values }) => values['instance_type']),
    ).toEqual(MACHINES.map(() => sharedType));
  });

  it('are replaced one a deploy, and keep their data', async () => {
    const ids = (): string[] => MACHINES.map((name) => cloud.instances.instance(name).id);
    const onEach = (command: string): Promise<string[]> =>
      Promise.all(
        MACHINES.map((name) => cloud.instances.machine(name).must(`${command} /var/lib/brokers/data/kept`)),
      );
    const before = ids();
    await onEach('touch');
    await expect(replace(...MACHINES.slice(1))).rejects.toThrow(/was\s+not\s+replaced/);
    await deployment.mustApply();
    expect(ids().filter((id) => before.includes(id))).toHaveLength(2);
    await onEach('test -f');
    expect(await tell('GETSET', 'greeting', 'again')).toBe('hello');
    expect((await deployment.command('status')).code).toBe(0);
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
