import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../lib';
import { Backup, BackupProps, Secret } from '../../lib';
import { EcsPlatform, EcsPlatformProps, MachineImage, Network } from '../../lib/alicloud';
import { certificateFor } from '../rabbitmq/certificates';
import { ofType, resourcesOf } from '../alicloud/synthesis';

const FOLDER = Backup.folder('/mnt/backups');

function onDocker(): {
  stack: TerraformStack;
  platform: brokers.DockerPlatform;
  cache: brokers.ValkeyReplication;
} {
  const stack = new TerraformStack(new App(), 'local');
  const platform = new brokers.DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24' });
  return { stack, platform, cache: new brokers.ValkeyReplication(stack, 'cache', { platform }) };
}

function machines(
  stack: TerraformStack,
  props: Partial<EcsPlatformProps> = {},
  snapshots?: object,
): EcsPlatform {
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  return new EcsPlatform(stack, 'ecs', {
    network: new Network(stack, 'network', { cidr: '10.0.0.0/16', zones }),
    machineImage: MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
    machines: { mq: { instanceType: 'ecs.g8i.2xlarge', ...(snapshots && { snapshots }) } },
    ...props,
  });
}

describe('a Backup', () => {
  it.each<[Partial<Record<keyof BackupProps | 'evry', unknown>>, string]>([
    [{ keep: 0 }, 'keep must be'],
    [{ every: '90s' }, 'Use a value such as 30m, 6h or 1d'],
    [{ every: '0h' }, 'Use a value such as 30m, 6h or 1d'],
    [{ of: [] }, 'of must list at least one cluster'],
    [{ of: ['cache'] }, 'of accepts only clusters'],
    [{ to: {} }, 'to must be Backup.oss'],
    [{ key: 'in plain text' }, 'key'],
    [{ evry: '1h' }, 'every'],
    [{ to: Backup.oss('acme-backups') }, 'Backup.oss needs the RAM role of an ECS machine'],
  ])('rejects %j', (props, words) => {
    const { stack, cache } = onDocker();
    expect(() => new Backup(stack, 'backup', { of: [cache], to: FOLDER, ...props } as BackupProps)).toThrow(
      words,
    );
  });

  it.each([
    ['http://oss-cn-hangzhou-internal.aliyuncs.com', true],
    ['https://oss-cn-hangzhou.aliyuncs.com', false],
    ['http://10.0.0.5:9000', false],
  ])('warns of the endpoint %s: %s', (endpoint, warns) => {
    const { stack, cache } = onDocker();
    const key = Secret.generate(stack, 'key');
    const to = Backup.s3({ endpoint, bucket: 'acme', accessKeyId: key, secretAccessKey: key });
    const { node } = new Backup(stack, 'backup', { of: [cache], to });
    expect(node.metadata.some(({ data }) => String(data).endsWith('Remove http:// from it.'))).toBe(warns);
  });

  it('rejects a cluster that another Backup has, and the monitoring host', () => {
    const { stack, platform, cache } = onDocker();
    new Backup(stack, 'first', { of: [cache], to: FOLDER });
    expect(() => new Backup(stack, 'second', { of: [cache], to: FOLDER })).toThrow(
      'a cluster can have only one Backup',
    );
    const monitoring = new brokers.Monitoring(stack, 'monitoring', { platform });
    expect(() => new Backup(stack, 'third', { of: [monitoring], to: FOLDER })).toThrow(
      'does not support backups',
    );
  });
});

describe('a target', () => {
  const secret = Secret.generate(new TerraformStack(new App(), 'keys'), 'key');
  const s3 = {
    endpoint: 'minio.example.com:9000',
    bucket: 'acme',
    accessKeyId: secret,
    secretAccessKey: secret,
  };

  it("is named in restic's syntax", () => {
    expect(Backup.s3({ ...s3, prefix: 'a/b' })).toMatchObject({
      repositories: 's3:minio.example.com:9000/acme/a/b',
      options: [],
    });
    expect(Backup.oss('acme', { region: 'cn-beijing' })).toMatchObject({
      repositories: 's3:oss-cn-beijing.aliyuncs.com/acme',
      options: ['s3.region=oss-cn-beijing', 's3.bucket-lookup=dns'],
    });
  });

  it('keeps only the certificates of its CA file', () => {
    const { authority } = certificateFor('minio.example.com');
    const target = Backup.s3({ ...s3, authority: `subject=CN=Acme\n${authority}`.replaceAll('\n', '\r\n') });
    expect(target.authority).toBe(authority.trim());
  });

  it.each<[string, () => unknown]>([
    ['authority must be PEM text', () => Backup.s3({ ...s3, authority: 'ca.pem' })],
    ['authority needs TLS', () => Backup.s3({ ...s3, endpoint: 'http://minio', authority: 'ca.pem' })],
    ['path must be absolute', () => Backup.folder('backups')],
    ['path must be absolute', () => Backup.folder('/mnt/../etc')],
    ['bucket must look like', () => Backup.oss('Acme Backups')],
    ['prefix must look like', () => Backup.oss('acme', { prefix: '*' })],
    [
      'got a value with credentials',
      () => Backup.s3({ ...s3, endpoint: 'https://me:secret@minio.example.com' }),
    ],
    ['secretAccessKey', () => Backup.s3({ ...s3, secretAccessKey: 'plain' as never })],
  ])('is rejected: %s', (words, make) => {
    expect(make).toThrow(words);
  });
});

describe('machines', () => {
  it.each([
    'RabbitMqCluster',
    'KafkaCluster',
    'RocketMqCluster',
    'ZooKeeperEnsemble',
    'ValkeyReplication',
  ] as const)('of a %s keep their resources when it is saved, and get one policy', (name) => {
    const namesOf = (isSaved: boolean): readonly string[] => {
      const resources = resourcesOf((stack) => {
        const cluster = new brokers[name](stack, 'mq', { platform: machines(stack) });
        if (isSaved) new Backup(stack, 'backup', { of: [cluster], to: Backup.oss('acme') });
      });
      const types = ['instance', 'ecs_disk', 'security_group_rule', 'ram_policy'];
      return types.flatMap((type) => Object.keys(ofType(resources, `alicloud_${type}`)));
    };
    const [before, after] = [namesOf(false), namesOf(true)];
    expect(after).toEqual(expect.arrayContaining([...before]));
    expect(after.filter((each) => !before.includes(each))).toEqual([expect.stringMatching(/Role-mq.policy/)]);
  });

  it('may write only below the prefix', () => {
    const resources = resourcesOf((stack) => {
      const cluster = new brokers.ValkeyReplication(stack, 'mq', { platform: machines(stack) });
      new Backup(stack, 'backup', { of: [cluster], to: Backup.oss('acme', { prefix: 'prod' }) });
    });
    const documents = Object.values(ofType(resources, 'alicloud_ram_policy')).map((each) =>
      String(each['policy_document']),
    );
    expect(documents.find((each) => each.includes('PutObject'))).toMatch(
      /PutObject[^}]*"Resource":\["acs:oss:\*:\*:acme\/prod\/mq\/\*"\]/,
    );
  });

  it('need a role for OSS', () => {
    const stack = new TerraformStack(new App(), 'prod');
    const platform = machines(stack, { registry: 'registry.example.com/brokers' });
    const of = [new brokers.ValkeyReplication(stack, 'mq', { platform })];
    expect(() => new Backup(stack, 'backup', { of, to: Backup.oss('acme') })).toThrow('set ramRole');
  });

  it('get one snapshot policy for their data disks', () => {
    const resources = resourcesOf(
      (stack) => new brokers.KafkaCluster(stack, 'mq', { platform: machines(stack, {}, { hours: [15, 3] }) }),
    );
    expect(Object.values(ofType(resources, 'alicloud_ecs_auto_snapshot_policy'))).toMatchObject([
      { time_points: ['3', '15'], retention_days: 7 },
    ]);
    expect(Object.keys(ofType(resources, 'alicloud_ecs_auto_snapshot_policy_attachment'))).toHaveLength(3);
  });

  it.each([{ hours: [] }, { hours: [24] }, { keepDays: 0 }, { days: 3 }])(
    'reject the snapshots %j',
    (snapshots) => {
      expect(() => machines(new TerraformStack(new App(), 'prod'), {}, snapshots)).toThrow('snapshots');
    },
  );
});
