import { TerraformStack } from 'cdktf';
import { EcsPlatform } from '../../lib/alicloud/ecs-platform';
import { EcsPlatformProps } from '../../lib/alicloud/ecs-platform-props';
import { MachineImage } from '../../lib/alicloud/instance/machine-image';
import { Network } from '../../lib/alicloud/network/network';
import { Peer } from '../../lib/core/connections/peer';
import { HostGroup } from '../../lib/core/host-group';
import { Images } from '../../lib/core/images';
import { WatchedGroup } from '../../lib/core/watching/watchable';
import { KafkaCluster } from '../../lib/kafka';
import { USER_DATA_LIMIT_BYTES } from '../../lib/machine/boot/cloud-init';
import { RabbitMqCluster } from '../../lib/rabbitmq';
import { RocketMqCluster } from '../../lib/rocketmq';
import { ValkeyReplication } from '../../lib/valkey';
import { ZooKeeperEnsemble } from '../../lib/zookeeper';
import { BROKER, PROXY, topology } from './ecs-fixture';
import { ofType, resourcesOf, stackOf } from './synthesis';
import { userDataOf, userDataSizes } from './user-data/user-data-document';

const SCRAPER = Peer.ipv4('10.0.0.5');

/**
 * Creates a platform whose images are delivered through a bucket, with no machines for the kind `exporter`.
 */
function platformOf(stack: TerraformStack, props: Partial<EcsPlatformProps> = {}): EcsPlatform {
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  return new EcsPlatform(stack, 'ecs', {
    network: new Network(stack, 'network', { cidr: '10.0.0.0/16', zones }),
    machineImage: MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
    machines: { mq: { instanceType: 'ecs.g8i.xlarge' }, rabbitmq: BROKER, proxy: PROXY },
    ...props,
  });
}

function watched(stack: TerraformStack, props: Partial<EcsPlatformProps> = {}): readonly WatchedGroup[] {
  const { cluster, pair } = topology(stack, platformOf(stack, props));
  return [cluster, pair].flatMap((group) => group.exposeMetrics(SCRAPER));
}

describe('brokers and a pair that become watched', () => {
  const before = resourcesOf((stack) => topology(stack, platformOf(stack)));
  const after = resourcesOf(watched);

  it('keep their machines and disks, and get no further disk', () => {
    const withoutOrder = (type: string, resources: typeof before): unknown =>
      Object.entries(ofType(resources, type)).map(([name, { depends_on: _, ...rest }]) => [name, rest]);
    for (const type of ['alicloud_instance', 'alicloud_ecs_disk', 'alicloud_ecs_disk_attachment'])
      expect(withoutOrder(type, after)).toEqual(withoutOrder(type, before));
    expect(Object.keys(ofType(after, 'alicloud_ecs_disk'))).toHaveLength(3);
  });

  it('get only rules that admit the scraper to ports of metrics', () => {
    const added = Object.keys(after).filter((name) => !(name in before));
    const expected: string[] = [];
    stackOf((stack) => {
      for (const [name, group] of Object.entries(topology(stack, platformOf(stack)))) {
        const { endpoints } = group.exposeMetrics(SCRAPER)[0]?.metrics() ?? { endpoints: [] };
        for (const port of new Set([9100, ...endpoints.map((each) => each.port)]))
          expected.push(`${name === 'pair' ? 'proxy' : 'rabbitmq'} tcp ${port}/${port} from 10.0.0.5/32`);
      }
    });
    const rules = added.map((name) => {
      const { ip_protocol: protocol, port_range: ports, cidr_ip: from } = after[name] ?? {};
      const [, group] = /^alicloud_security_group_rule\.ecs\/(\w+)\/firewall\//.exec(name) ?? [];
      return `${group} ${String(protocol)} ${String(ports)} from ${String(from)}`;
    });
    expect(rules.sort()).toEqual(expected.sort());
    expect(rules).toContain('proxy tcp 9100/9100 from 10.0.0.5/32');
  });

  it('have the exporter among their members, so that it is removed when monitoring ends', () => {
    const members = after['terraform_data.ecs/proxy/roll-out/hosts']?.['triggers_replace'];
    expect(members).toMatchObject({
      services: { 'proxy-1': expect.arrayContaining(['node-exporter']) as string[] },
    });
  });

  it("get the exporter's image through the bucket", () => {
    const { images } = after['terraform_data.ecs/image-archives/upload']?.['triggers_replace'] as {
      images: string[];
    };
    expect(images).toContainEqual(expect.stringMatching(/^cdktf-brokers\/exporter:.*-amd64$/));
  });
});

describe('a new machine of a watched group', () => {
  it('boots with the unit and the entry point of its exporter', () => {
    const { files } = userDataOf(stackOf(watched), 'proxy-1');
    expect(files['/etc/systemd/system/node-exporter.service']?.text).toContain(
      '--volume /opt/brokers/services/node-exporter:/opt/brokers',
    );
    expect(files['/opt/brokers/host/bundle']?.text).toContain(
      '@@file /opt/brokers/services/node-exporter/unpack',
    );
    expect(files['/opt/brokers/host/settings']?.text).toMatch(
      /^SERVICE='proxy.service .*node-exporter.service'$/m,
    );
  });

  const PRODUCTS = { RabbitMqCluster, RocketMqCluster, KafkaCluster, ZooKeeperEnsemble, ValkeyReplication };
  it.each(Object.entries(PRODUCTS))(
    'of %s keeps its data folders, within the limit of user data',
    (_, Product) => {
      const build = (prepare: (group: HostGroup) => unknown): TerraformStack =>
        stackOf((stack) => prepare(new Product(stack, 'mq', { platform: platformOf(stack) })));
      const [plain, stack] = [build(() => undefined), build((group) => group.exposeMetrics(SCRAPER))];
      const volumes = (each: TerraformStack): unknown =>
        /^VOLUMES='.+'$/m.exec(userDataOf(each, 'mq-1').files['/opt/brokers/host/settings']?.text ?? '')?.[0];
      expect(volumes(stack)).toEqual(volumes(plain) ?? 'some volumes');
      expect(Math.max(...userDataSizes(stack))).toBeLessThanOrEqual(USER_DATA_LIMIT_BYTES);
    },
  );
});

describe('watching machines', () => {
  it('is rejected without a roll-out', () => {
    expect(() => stackOf((stack) => watched(stack, { rollOut: false }))).toThrow(
      'watching rabbitmq needs a roll-out, which installs exporters on running machines: leave out rollOut: false',
    );
  });

  it('adds a bucket and a role only for the images that the user has not named', () => {
    const names = { rabbitmq: 'example.com/mq:4', proxy: 'example.com/proxy:3' };
    const images = Images.fromRegistry(names);
    const some = resourcesOf((stack) => watched(stack, { images }));
    expect(some['terraform_data.ecs/image-archives/upload']).toMatchObject({
      triggers_replace: { images: [expect.stringMatching(/^cdktf-brokers\/exporter:/)] },
    });
    expect(Object.keys(ofType(some, 'alicloud_ecs_ram_role_attachment'))).toHaveLength(5);
    for (const instance of Object.values(ofType(some, 'alicloud_instance')))
      expect(String(instance['depends_on'])).toContain('image-archives_upload');
    for (const [, rollOut] of Object.entries(some).filter(([name]) => name.endsWith('/hosts-serve')))
      expect(JSON.stringify(rollOut)).toMatch(/BUCKET=/);
    const all = Images.fromRegistry({ ...names, exporter: 'example.com/exporter:1' });
    for (const props of [{ images: all }, { images, registry: 'example.com/brokers' }])
      expect(Object.keys(resourcesOf((stack) => watched(stack, props))).join()).not.toMatch(/_oss_|_ram_/);
  });

  it('counts the memory of the exporter', () => {
    const build = (stack: TerraformStack): RabbitMqCluster =>
      new RabbitMqCluster(stack, 'rabbitmq', { platform: platformOf(stack), hosts: 1, memoryMiB: 8192 });
    expect(Object.keys(resourcesOf(build))).toContain('alicloud_instance.ecs/rabbitmq/rabbitmq-1');
    expect(() => userDataSizes(stackOf((stack) => build(stack).exposeMetrics(SCRAPER)))).toThrow(
      /rabbitmq-1 gives its services 82\d\d MiB of memory, but ecs.g8i.large has 8192/,
    );
  });
});
