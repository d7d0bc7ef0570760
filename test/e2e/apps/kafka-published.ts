import { App } from 'cdktf';
import { ImageNames, Images, KafkaCluster, Secret } from '../../../lib';
import { ROW } from '../contract/kafka';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies, for three brokers with published ports. */
export interface PublishedKafkaSettings extends Place {
  readonly images?: ImageNames;
  /** For each broker, the address and port at which it is published on the Docker host. */
  readonly published: readonly string[];
}

export function declare(app: App, settings: PublishedKafkaSettings): void {
  const { stack, platform } = dockerStack(app, settings, Images.onEngine(settings.images ?? {}));
  const password = Secret.generate(stack, 'app-password');
  const common = { platform, name: `${settings.prefix}-it`, readyTimeoutSeconds: 600 };
  ROW.declare(stack, {
    common,
    users: [['app', password]],
    props: { dedicatedControllers: { hosts: 1 } },
    value: ROW.values[0],
  });
  const ports = settings.published.map((at, index) => [`broker-${index + 1}`, at] as const);
  for (const cluster of stack.node.children.filter((each) => each instanceof KafkaCluster))
    platform.publish(cluster, Object.fromEntries(ports));
  addOutputs(stack, { password: password.value });
}
