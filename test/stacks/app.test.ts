import { TerraformStack } from 'cdktf';
import { topologyOf } from '../../lib/diagram';
import { createApp } from '../../stacks/app';
import { documentationDiagrams } from '../../stacks/diagrams';
import { ROOT } from '../docs/repository';
import { synthesised } from './synthesised';
import { listDeliveredTexts } from '../rollout/requests';

/** Each architecture with its stack, the hosts of each of its groups, and a setting that makes it what it is. */
const ARCHITECTURES: readonly [architecture: string, stack: string, hosts: number[], setting: RegExp][] = [
  ['a single broker', 'single', [1], /x-queue-type\W+quorum/],
  ['an ordinary cluster', 'ordinary', [3, 2], /x-queue-type\W+classic/],
  ['mirrored queues', 'mirrored', [3, 2], /ha-mode\W+exactly/],
  ['disc and RAM nodes', 'ram-nodes', [3, 2], /node_type = ram/],
  ['quorum queues behind HAProxy and Keepalived', 'local', [3, 2], /vrrp_instance/],
  ['RabbitMQ on Alibaba Cloud', 'prod', [3], /alicloud_slb_load_balancer/],
  ['a warren', 'warren', [2, 2], /server warren-rabbitmq-2 .* backup$/m],
  ['a warren with a shared store', 'warren-moving-store', [2, 2], /rabbitmq-store/],
  ['a shovel', 'shovel', [1, 1], /component\W+shovel/],
  ['a federation', 'federation', [1, 1, 1], /component\W+federation-upstream/],
  ['RocketMQ with two masters and two slaves', 'rocketmq-2m-2s', [2, 2], /brokerRole=ASYNC_MASTER/],
  ['RocketMQ with elected masters', 'rocketmq', [3, 2], /enableControllerMode=true/],
  ['Kafka', 'kafka', [3], /process\.roles=controller/],
  ['ZooKeeper', 'zookeeper', [3], /syncLimit=/],
  ['Valkey with sentinels', 'valkey', [3, 2], /sentinel monitor/],
];

describe('the app of the checkout', () => {
  const app = createApp({ BROKERS_DEPRECATED: '1' });

  it.each(ARCHITECTURES)('runs %s in the stack %s', (_, name, hosts, setting) => {
    const stack = TerraformStack.of(app.node.findChild(name));
    const groups = Map.groupBy(topologyOf(stack).hosts, ({ group }) => group.id);
    expect([...groups.values()].map(({ length }) => length)).toEqual(hosts);
    expect([JSON.stringify(synthesised(stack).resource), ...listDeliveredTexts(stack)].join()).toMatch(
      setting,
    );
  });

  it('has a diagram of each architecture in the manual', () => {
    const drawn = documentationDiagrams(ROOT).map(({ stack }) => stack);
    expect(new Set(drawn)).toEqual(new Set(ARCHITECTURES.map(([, stack]) => stack)));
  });
});
