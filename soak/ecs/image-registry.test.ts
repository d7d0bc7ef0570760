import { inspectSource } from '../../lib/images/image-source';
import { DockerCommand } from '../../lib/rollout/agent/docker-command';
import { simulatedSettings } from '../../simulator/lib';
import { EcsProd } from '../../test/e2e/ecs/prod';
import { findPushedName, publishRelease } from '../../test/e2e/ecs/release';

const HOST = 'prod-rabbitmq-1';
const PUSH = /npx cdktf-brokers images prod --push 172\S+/;

let prod: EcsProd;
let started: string;

beforeAll(async () => {
  prod = await EcsProd.start('e2e-image-registry', '172.28.160.0/20');
  prod.change({ hosts: 1, images: {} });
});

afterAll(async () => {
  await prod.remove();
});

const inspect = (field: string): Promise<string> =>
  prod.machine(HOST).must(`docker inspect --format={{.${field}}} rabbitmq`);

describe('an environment with a registry', () => {
  it('names the push command in a first deploy, and then says which build it uses', async () => {
    expect((await prod.environments.deploy('prod')).output).toMatch(PUSH);
    await publishRelease(prod, findPushedName());
    expect((await prod.deploy()).join('\n')).toMatch(/rabbitmq: using (the official image|Debian's build)/);
    started = await inspect('State.StartedAt');
  });

  it('keeps a machine whose machine image is retired', async () => {
    prod.provider.faults.add({ kind: 'not-sold', item: simulatedSettings(prod.registry, prod.images).image });
    const { output } = await prod.replace(HOST);
    prod.provider.faults.clear();
    expect(output.replace(/[\s│]+/g, ' ')).toMatch(
      new RegExp(`${HOST} was not replaced.* machine image .* FAILED`),
    );
    expect(await inspect('State.StartedAt')).toBe(started);
  });

  it('stops no host and deletes no machine for an image that has not been pushed', async () => {
    const output = await prod.failingDeploy({ imageUpdates: 'one' });
    expect(output).toContain('the registry does not have');
    expect(output).toMatch(PUSH);
    expect(output).not.toContain('main.js roll-out');
    expect((await prod.replace(HOST)).output).toMatch(PUSH);
    expect(await inspect('State.StartedAt')).toBe(started);
  });

  it('rejects an image of the other source', async () => {
    const isDebian = (await inspectSource(new DockerCommand(), prod.images.rabbitmq)) === 'debian';
    const other = isDebian
      ? 'ENV RABBITMQ_VERSION=4.3.7'
      : 'FROM scratch\nARG DEBIAN_MIRROR\nCOPY --from=0 /etc/passwd /';
    await publishRelease(prod, findPushedName({ imageUpdates: 'one' }), other);
    const output = await prod.failingDeploy({});
    expect(output).toContain(`set imageSource to '${isDebian ? 'debian' : 'official'}' to keep their source`);
    expect(output).not.toContain('main.js roll-out');
    expect(await inspect('State.StartedAt')).toBe(started);
  });

  it('rolls out a pushed image on the same machine', async () => {
    const [{ id }, change] = [prod.instances.instance(HOST), { imageUpdates: 'two' }];
    await publishRelease(prod, findPushedName(change));
    await prod.deploy(change);
    expect(await inspect('Config.Image')).toContain(findPushedName(change));
    expect(prod.instances.instance(HOST).id).toBe(id);
    await prod.expectNoChanges();
  });
});
