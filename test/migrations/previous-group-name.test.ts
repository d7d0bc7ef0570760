import { TerraformStack, Testing } from 'cdktf';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../lib/proxy/haproxy-pair';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { platformIn } from '../alicloud/ecs-fixture';
import { stackOf } from '../alicloud/synthesis';

/** Lists the machines that are moved to the HAProxy pairs `ids`, without their resource type. */
function movedMachines(...ids: readonly string[]): string[] {
  const stack = stackOf((made: TerraformStack) => {
    const platform = platformIn(made);
    const cluster = new RabbitMqCluster(made, 'orders', {
      platform,
      hosts: 3,
      version: RabbitMqVersion.V4_3,
    });
    for (const id of ids) new HaproxyPair(made, id, { platform, listeners: [HaproxyListener.amqp(cluster)] });
  });
  const { moved = [] } = JSON.parse(Testing.synth(stack, true)) as { moved?: { from: string; to: string }[] };
  const machine = /^alicloud_instance\.ecs_(\S+)_\w+$/;
  return moved
    .filter(({ from }) => machine.test(from))
    .map(({ from, to }) => `${machine.exec(from)?.[1] ?? ''} to ${machine.exec(to)?.[1] ?? ''}`);
}

describe('machines of an unnamed HAProxy pair from when all pairs were called proxy', () => {
  it('go to the pair without a name', () => {
    expect(movedMachines('front')).toEqual([
      'proxy_proxy-1 to front_front-1',
      'proxy_proxy-2 to front_front-2',
    ]);
  });

  it('go to the first of several, because only one can have existed', () => {
    expect(movedMachines('front', 'back')).toEqual(movedMachines('front'));
  });

  it('stay where a pair is called proxy', () => {
    expect(movedMachines('proxy')).toEqual([]);
    expect(movedMachines('front', 'proxy')).toEqual([]);
  });
});
