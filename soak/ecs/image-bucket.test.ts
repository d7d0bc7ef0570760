import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, run } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import { ImageBucketSettings } from '../../test/e2e/apps/image-bucket';
import { TerraformFolder } from '../../test/e2e/support/terraform';
import { ask } from '../../test/e2e/valkey/replication';

const CIDR = '172.26.76.0/24';
const HOSTS = [1, 2, 3].map((number) => `valkey-${number}`);
const LAST = 'valkey-3';

const folder = new TerraformFolder();
const services = mkdtempSync(join(tmpdir(), 'services-'));
let network: MachineNetwork;
let cloud: MachineCloud;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-bucket', CIDR);
  cloud = await startMachineCloud(network, undefined, { servicesFolder: services });
});

afterAll(async () => {
  cloud.stop();
  await network.remove();
  folder.remove();
  rmSync(services, { recursive: true });
});

/** Returns Terraform's output. @param replaced a host whose machine is replaced */
async function deploy(version: ImageBucketSettings['version'], replaced?: string): Promise<string> {
  const { directory } = folder;
  writeFileSync(join(directory, 'settings.json'), JSON.stringify({ cidr: CIDR, version }));
  const synth = await run(process.execPath, [join(ROOT, 'dist/test/e2e/app.js'), 'image-bucket'], {
    cwd: directory,
  });
  expect(synth.code, synth.output).toBe(0);
  cpSync(join(directory, 'cdktf.out/stacks/local'), directory, { recursive: true });
  const { resource } = JSON.parse(readFileSync(join(directory, 'cdk.tf.json'), 'utf8')) as {
    resource: { alicloud_instance: Record<string, { instance_name: string }> };
  };
  const options = Object.entries(resource.alicloud_instance)
    .filter(([, { instance_name: host }]) => host === replaced)
    .map(([name]) => `-replace=alicloud_instance.${name}`);
  const { code, output } = await folder.apply(cloud.environment, ...options);
  expect(code, output.slice(-6000)).toBe(0);
  return output;
}

function askHost(host: string, ...command: string[]): Promise<unknown> {
  const state = readFileSync(join(folder.directory, 'terraform.local.tfstate'), 'utf8');
  const { outputs } = JSON.parse(state) as { outputs: { password: { value: string } } };
  const login = { username: 'app', password: outputs.password.value };
  return ask({ host: cloud.instances.instance(host).address, port: 6379, ...login }, ...command);
}

async function expectGreeting(host: string): Promise<void> {
  await eventually(`the greeting on ${host}`, 30, async () =>
    (await askHost(host, 'GET', 'greeting')) === 'hello' ? true : undefined,
  );
}

async function expectNoChanges(): Promise<void> {
  const { code, output } = await folder.plan(cloud.environment);
  expect(code, output).toBe(0);
}

describe('machines without a registry', () => {
  it('boot with an image from the bucket, become healthy, and have no changes after it', async () => {
    expect(await deploy('V8_1')).toMatch(/valkey:8\.1-\w+-a\w+64: uploading \d+ MB/);
    for (const host of HOSTS) expect(await cloud.instances.stages(host)).toContain('image is there');
    // Only the primary accepts writes.
    await Promise.any(HOSTS.map((host) => askHost(host, 'SET', 'greeting', 'hello')));
    await expectGreeting(LAST);
    await expectNoChanges();
  });

  it('get nothing from the bucket without the keys of their role', async () => {
    const url = 'https://$BUCKET.oss-cn-hangzhou-internal.aliyuncs.com/$(echo $IMAGE | tr : /).tar.gz';
    const ask = `. /opt/brokers/host/settings; curl --silent --capath /etc/ssl/certs ${url}`;
    expect(await cloud.instances.machine(LAST).must(ask)).toContain('AccessDenied');
  });

  it('get the image at boot when they are replaced, without another upload', async () => {
    const before = cloud.instances.machine(LAST);
    expect(await deploy('V8_1', LAST)).not.toContain('uploading');
    expect(cloud.instances.machine(LAST)).not.toBe(before);
    expect(await cloud.instances.stages(LAST)).toContain('image is there');
    await expectGreeting(LAST);
  });

  it('get a changed image in a roll-out', async () => {
    expect(await deploy('V9_1')).toMatch(/valkey:9\.1-\w+-a\w+64: upload complete/);
    for (const host of HOSTS) {
      const images = await cloud.instances.machine(host).must('docker ps --format {{.Image}}');
      expect(images).toMatch(/^(cdktf-brokers\/valkey:9\.1-\S+\n?){2}$/);
      await expectGreeting(host);
    }
    await expectNoChanges();
  });

  it('leave nothing when they are destroyed', async () => {
    const { code, output } = await folder.destroy(cloud.environment);
    expect(code, output).toBe(0);
    expect(cloud.provider.size()).toBe(0);
    expect(readdirSync(join(services, 'buckets'))).toEqual([]);
  });
});
