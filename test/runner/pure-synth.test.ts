import { createHash } from 'node:crypto';
import { TestProject } from './project';

/** Prints each call that looks at the computer, and starts no process. */
const SPY = `const spy = (name, isReported) => {
  const module = require(name);
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(module))) {
    if (typeof value !== 'function' || !/^[a-z]/.test(key)) continue;
    module[key] = new Proxy(value, { apply: (target, self, args) => {
      if (isReported(key, String(args[0]))) console.log(key, String(args[0]));
      if (name === 'node:child_process') return { error: new Error('not started') };
      return Reflect.apply(target, self, args);
    } });
  }
};
for (const name of ['node:fs', 'node:fs/promises'])
  spy(name, (_, path) => path.startsWith('/proc') || path.startsWith(process.env.HOME));
spy('node:child_process', () => true);
spy('node:net', (key) => /connect/i.test(key));
spy('node:os', (key) => ['networkInterfaces', 'hostname', 'userInfo'].includes(key));`;

const ALL_PLATFORMS = `const cloud = require('cdktf-brokers/alicloud');
new cloud.AlibabaCloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
const size = { instanceType: 'ecs.g8i.4xlarge' };
const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
const inCloud = (number) => ({
  network: new cloud.Network(stack, 'network' + number, { cidr: '10.' + number + '.0.0/16', zones }),
  machineImage: cloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
});
for (const platform of [
  new brokers.DockerPlatform(stack, 'docker'),
  new brokers.SshPlatform(stack, 'ssh', { machines: ['192.0.2.11', '192.0.2.12', '192.0.2.13'] }),
  new cloud.EcsPlatform(stack, 'ecs', { ...inCloud(1), machines: { valkey: size } }),
  new cloud.SharedEcsPlatform(stack, 'shared', { ...inCloud(2), machines: size }),
]) new brokers.ValkeyReplication(stack, 'on-' + platform.node.id, { platform });
new TerraformStack(app, 'other');`;

it('the plan looks at the computer, and the synth of a deploy does not', () => {
  const project = new TestProject(SPY + ALL_PLATFORMS);
  const [id, address] = [createHash('sha256').update('rootless').digest('hex'), 'unix:///rootless.sock'];
  project.write('home/.docker/config.json', '{"currentContext":"rootless"}');
  project.write(
    `home/.docker/contexts/meta/${id}/meta.json`,
    JSON.stringify({ Endpoints: { docker: { Host: address } } }),
  );
  const { status, output } = project.run(['cdktf.js', 'deploy', 'shop']);
  // Terraform's own configuration says whether the lock file needs its comment for a mirror.
  const calls = output.split('\n').filter((line) => !/^$|\/home\/\.(?:local\/share\/)?terraform/.test(line));
  expect([status, calls]).toEqual([0, []]);
  expect(JSON.parse(project.query('brokers-docker-engine').output)).toMatchObject({ address });
  expect(project.query('brokers-cloud-credentials').output).toContain('set ALICLOUD_ACCESS_KEY');
  expect(project.query('brokers-cloud-credentials', { ALICLOUD_PROFILE: 'ops' }).status).toBe(0);
  expect(project.query('brokers-plan', {}, 'other').status).toBe(0);
});

it.each([true, false, 'false'])('a flag of an earlier release with the value %j changes nothing', (value) => {
  const code = `${ALL_PLATFORMS} new brokers.DockerPlatform(new Construct(stack, 'team'), 'docker');`;
  const synthesise = (context: object): string => {
    const project = new TestProject(`const { Construct } = require('constructs'); ${code}`, context);
    const { status, output } = project.run(['cdktf.js', 'deploy', 'shop']);
    expect([status, output]).toEqual([0, '']);
    return project.read('cdktf.out/stacks/shop/cdk.tf.json').replaceAll(project.folder, '');
  };
  const flags = ['planChecksHosts', 'noNewPrivileges', 'namesFromPaths'];
  const context = Object.fromEntries(flags.map((flag) => [`cdktf-brokers:${flag}`, value]));
  expect(synthesise(context)).toBe(synthesise({}));
});
