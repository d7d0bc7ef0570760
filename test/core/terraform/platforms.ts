import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';

const MACHINES = ['10.0.0.11', '10.0.0.12', '10.0.0.13'];
const INSTANCE = { instanceType: 'ecs.g8i.4xlarge' };
export const ZONES = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];

function inCloud(scope: Construct): Pick<alicloud.EcsPlatformProps, 'network' | 'machineImage'> {
  new alicloud.AlibabaCloudProvider(scope, 'alicloud', { region: 'cn-hangzhou' });
  return {
    network: new alicloud.Network(TerraformStack.of(scope), 'network', { cidr: '10.0.0.0/16', zones: ZONES }),
    machineImage: alicloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
  };
}

const KINDS = ['rabbitmq', 'valkey', 'kafka', 'rocketmq', 'zookeeper', 'proxy', 'monitoring'];

/** Creates each platform. Those on ECS add `network` to the stack. */
export const PLATFORMS = {
  Docker: (scope, id) => new brokers.DockerPlatform(scope, id, { subnet: '172.29.0.0/24' }),
  SSH: (scope, id) => new brokers.SshPlatform(scope, id, { machines: MACHINES }),
  ECS: (scope, id) =>
    new alicloud.EcsPlatform(scope, id, {
      ...inCloud(scope),
      machines: Object.fromEntries(
        KINDS.map((kind) => [kind, { ...INSTANCE, ...(kind === 'proxy' && { zoneSpread: 1 }) }]),
      ),
    }),
  'shared ECS': (scope, id) =>
    new alicloud.SharedEcsPlatform(scope, id, { ...inCloud(scope), machines: INSTANCE }),
} satisfies Record<string, (scope: Construct, id: string) => brokers.IPlatform>;

export const IMPORTED_NETWORK = alicloud.Network.fromAttributes({
  vpcId: 'vpc-1',
  cidr: '10.0.0.0/16',
  vswitches: [{ vswitchId: 'vsw-1', zone: 'cn-hangzhou-h', cidr: '10.0.1.0/24' }],
});
