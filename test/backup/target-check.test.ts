import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../lib';
import * as cloud from '../../lib/alicloud';
import { ofType, resourcesOf } from '../alicloud/synthesis';

type Block = Readonly<Record<string, unknown>>;

function ecsProps(stack: TerraformStack): Pick<cloud.EcsPlatformProps, 'network' | 'machineImage'> {
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  return {
    network: new cloud.Network(stack, 'network', { cidr: '10.0.0.0/16', zones }),
    machineImage: cloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
  };
}

const SIZE = { instanceType: 'ecs.g8i.2xlarge' };
const PLATFORMS = {
  docker: (stack) => new brokers.DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24' }),
  servers: (stack) =>
    new brokers.SshPlatform(stack, 'servers', { machines: ['10.0.0.1', '10.0.0.2', '10.0.0.3'] }),
  ecs: (stack) =>
    new cloud.EcsPlatform(stack, 'ecs', { ...ecsProps(stack), ramRole: 'brokers', machines: { mq: SIZE } }),
  shared: (stack) => new cloud.SharedEcsPlatform(stack, 'ecs', { ...ecsProps(stack), machines: SIZE }),
} satisfies Record<string, (stack: TerraformStack) => brokers.IPlatform>;

function findCheck(resources: ReturnType<typeof resourcesOf>): Block | undefined {
  return Object.entries(ofType(resources, 'terraform_data')).find(([name]) =>
    name.endsWith('Backup-target/check'),
  )?.[1];
}

function checkOf(
  platform: keyof typeof PLATFORMS,
  target: (stack: TerraformStack) => brokers.BackupTarget,
  { hosts = 3, keep = 7 } = {},
): Block | undefined {
  const resources = resourcesOf((stack) => {
    const cluster = new brokers.ValkeyReplication(stack, 'mq', {
      platform: PLATFORMS[platform](stack),
      hosts,
    });
    new brokers.Backup(stack, 'backup', { of: [cluster], to: target(stack), keep });
  });
  return findCheck(resources);
}

function bucket(
  changes: Partial<brokers.S3Options> = {},
  variable = 'key',
): (stack: TerraformStack) => brokers.BackupTarget {
  return (stack) => {
    const key = brokers.Secret.fromVariable(stack, variable);
    return brokers.Backup.s3({
      endpoint: 's3.example.com',
      bucket: 'acme',
      accessKeyId: key,
      secretAccessKey: key,
      ...changes,
    });
  };
}

describe('the check of a backup target', () => {
  it.each(['docker', 'servers', 'ecs', 'shared'] as const)('follows the roll-out on %s', (platform) => {
    expect(checkOf(platform, () => brokers.Backup.folder('/mnt/share'))).toMatchObject({
      depends_on: [expect.stringMatching(/roll-out|hosts-serve/)],
      triggers_replace: {
        folders: ['/mnt/share'],
        ...(platform !== 'docker' && { rollOut: expect.stringContaining('hosts-serve') as unknown }),
      },
    });
  });

  it('is repeated for another bucket or key, and not for other hosts or options', () => {
    const [first, ...others] = [
      checkOf('docker', bucket()),
      checkOf('docker', bucket({ prefix: 'other' })),
      checkOf('docker', bucket({ region: 'other' })),
      checkOf('docker', bucket({}, 'other')),
      checkOf('docker', bucket(), { hosts: 4, keep: 9 }),
    ].map((each) => JSON.stringify(each?.['triggers_replace']));
    expect(others.map((each) => each !== first)).toEqual([true, true, true, false]);
  });

  it('names a key that only the machines can fetch', () => {
    const check = checkOf('ecs', bucket({ secretAccessKey: brokers.Secret.fromKms('prod/s3') }));
    expect(JSON.stringify(check?.['triggers_replace'])).toContain('prod/s3');
  });

  it.each(['ecs', 'shared'] as const)("waits for the role's policy on %s", (platform) => {
    expect(checkOf(platform, () => brokers.Backup.oss('acme'))).toMatchObject({
      depends_on: expect.arrayContaining([
        expect.stringContaining('alicloud_ram_role_policy_attachment'),
      ]) as unknown,
      triggers_replace: { role: expect.stringMatching(/^brokers$|alicloud_ram_role/) as unknown },
    });
  });

  it('is in the stack of the cluster, wherever the Backup is', () => {
    const app = new App();
    const [stack, other] = [new TerraformStack(app, 'mq'), new TerraformStack(app, 'backups')];
    const cluster = new brokers.ValkeyReplication(stack, 'mq', { platform: PLATFORMS.docker(stack) });
    new brokers.Backup(other, 'backup', { of: [cluster], to: brokers.Backup.folder('/mnt/share') });
    stack.prepareStack();
    other.prepareStack();
    const checks = [stack, other].map((each) =>
      JSON.stringify(each.toTerraform()).includes('check-backup-target'),
    );
    expect(checks).toEqual([true, false]);
  });
});
