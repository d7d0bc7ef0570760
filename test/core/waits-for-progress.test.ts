import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../lib';

it.each([
  [{}, true],
  [{ readyTimeoutSeconds: 300 }, false],
])('every product with %j waits for progress: %s', (options, isExpected) => {
  const stack = new TerraformStack(new App(), 'local');
  const props = { platform: new brokers.DockerPlatform(stack, 'docker'), ...options };
  const place = vi.spyOn(props.platform, 'place');
  new brokers.RabbitMqCluster(stack, 'mq', props);
  new brokers.KafkaCluster(stack, 'events', { ...props, dedicatedControllers: {} });
  new brokers.RocketMqCluster(stack, 'trades', props);
  new brokers.ValkeyReplication(stack, 'cache', props);
  new brokers.ZooKeeperEnsemble(stack, 'locks', props);
  const groups = place.mock.calls.map(([spec]) => spec());
  expect(groups.map(({ waitsForProgress }) => waitsForProgress)).toEqual(Array(6).fill(isExpected));
  for (const { hosts } of groups)
    expect(hosts[0]?.services.some(({ operations }) => operations.progress !== undefined)).toBe(true);
});
