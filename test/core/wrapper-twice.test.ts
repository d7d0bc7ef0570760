import { App, TerraformStack, Testing } from 'cdktf';
import { Construct } from 'constructs';
import * as brokers from '../../lib';
import * as alicloud from '../../lib/alicloud';
import { PLATFORMS } from './platforms';

const IDS = ['orders', 'billing'];
/** The arguments that must differ within an account or an engine. */
const UNIQUE = {
  docker_network: 'name',
  alicloud_instance: 'instance_name',
  alicloud_oss_bucket: 'bucket',
  alicloud_ram_role: 'role_name',
  alicloud_ram_policy: 'policy_name',
  alicloud_cms_alarm_contact_group: 'alarm_contact_group_name',
};

function createStack(): TerraformStack {
  const stack = new TerraformStack(new App(), 'shop');
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  return stack;
}

const wrap = (
  stack: TerraformStack,
  id: string,
  props: brokers.DockerPlatformProps = {},
): brokers.DockerPlatform => new brokers.DockerPlatform(new Construct(stack, id), 'docker', props);

describe.each(Object.entries(PLATFORMS))(
  'a wrapper with its own %s platform, used twice',
  (_, createPlatform) => {
    function declare(stack: TerraformStack, isNamed: boolean): void {
      for (const [number, id] of IDS.entries()) {
        const scope = new Construct(stack, id);
        const platform = createPlatform(scope, number);
        const version = brokers.RabbitMqVersion.V4_3;
        const cluster = new brokers.RabbitMqCluster(scope, 'cluster', {
          platform,
          version,
          ...(isNamed && { name: id }),
        });
        new brokers.Monitoring(scope, 'monitoring', { platform, name: `${id}-monitoring` }).watch(cluster);
        const isCloud = 'instanceId' in platform;
        const to = isCloud
          ? brokers.Backup.oss('backups', { region: 'cn-hangzhou' })
          : brokers.Backup.folder('/backups');
        new brokers.Backup(scope, 'backup', { of: [cluster], to });
        if (!isCloud) continue;
        const front = new alicloud.NetworkLoadBalancer(scope, 'front', {
          network: scope.node.findChild('network') as unknown as alicloud.INetwork,
          servers: platform,
          listeners: [alicloud.LoadBalancerListener.amqp(cluster)],
          allowFrom: [brokers.Peer.ipv4('10.0.0.0/16')],
        });
        const contacts = [{ email: 'ops@example.com' }];
        new alicloud.CloudMonitorAlarms(scope, 'alarms', { servers: platform, contacts }).watch(
          cluster,
          front,
        );
      }
    }

    it('repeats no name that must be unique', () => {
      const stack = createStack();
      declare(stack, true);
      const { resource } = JSON.parse(Testing.synth(stack, true)) as {
        resource: Record<string, Record<string, Record<string, string>>>;
      };
      const names = Object.entries(UNIQUE).flatMap(([type, argument]) =>
        Object.values(resource[type] ?? {}).map((values) => `${type} ${values[argument]}`),
      );
      expect(names).toEqual([...new Set(names)]);
    });

    it('asks for the names of its clusters', () => {
      expect(() => {
        declare(createStack(), false);
      }).toThrow('shop/orders/cluster is "cluster" too: set name');
    });
  },
);

describe('Docker platforms in wrappers', () => {
  it('get different networks', () => {
    const stack = createStack();
    expect(IDS.map((id) => wrap(stack, id).networkName)).toEqual([
      'shop-orders-docker',
      'shop-billing-docker',
    ]);
  });

  it('keep their name after a recorded move', () => {
    const stack = createStack();
    brokers.recordMoves(stack, [{ from: 'docker', to: 'orders/docker' }]);
    expect(wrap(stack, 'orders').networkName).toBe('shop-docker');
  });

  it.each([
    [{ networkName: 'mq' }, 'shop/orders/docker has "mq" too: set another networkName'],
    [{ subnet: '172.29.0.0/24' }, 'overlaps 172.29.0.0/24 of shop/orders/docker'],
    [{}, 'shop/orders-cache is "cache" too: set name'],
  ])('reject what would collide on the engine: %j', (props, message) => {
    const stack = createStack();
    expect(() => {
      for (const id of IDS) {
        const platform = wrap(stack, id, props);
        new brokers.ValkeyReplication(stack, `${id}-cache`, { platform, name: 'cache' });
      }
    }).toThrow(message);
  });
});

it('two contact groups need different names', () => {
  const stack = createStack();
  const props = { name: 'ops', contacts: [{ email: 'ops@example.com' }] };
  expect(() => IDS.map((id) => new alicloud.CloudMonitorAlarms(stack, id, props))).toThrow(
    'shop/orders is "ops" too: set name',
  );
});
