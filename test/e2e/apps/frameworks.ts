import { App } from 'cdktf';
import { runInNewContext } from 'node:vm';
import { HaproxyListener, HaproxyPair, RabbitMqCluster, RabbitMqClusterProps, Secret } from '../../../lib';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that the tests of RabbitMQ's frameworks vary. */
export interface FrameworkSettings extends Place {
  /** Code from the manual, which sees `cluster`, `stack` and `platform`. */
  readonly snippets: readonly string[];
  /** @default none */
  readonly props?: Partial<RabbitMqClusterProps>;
}

/** Declares three brokers with the application `shop`, and a pair unless a snippet declares one. */
export function declare(app: App, settings: FrameworkSettings): void {
  const { prefix, snippets, props } = settings;
  const { stack, platform } = dockerStack(app, settings);
  const cluster = new RabbitMqCluster(stack, 'rabbitmq', {
    platform,
    name: `${prefix}-rabbitmq`,
    memoryMiB: 1024,
    readyTimeoutSeconds: 600,
    ...props,
  });
  cluster.addApplication('shop', { password: Secret.fromVariable(stack, 'shop_password') });
  class NamedPair extends HaproxyPair {
    public constructor(...[scope, id, own]: ConstructorParameters<typeof HaproxyPair>) {
      super(scope, id, { ...own, name: `${prefix}-front` });
    }
  }
  for (const snippet of snippets)
    runInNewContext(snippet, {
      cluster,
      stack,
      platform,
      brokers: { HaproxyListener, HaproxyPair: NamedPair },
    });
  if (stack.node.tryFindChild('front') === undefined)
    new NamedPair(stack, 'front', { platform, listeners: cluster.listeners() });
  addOutputs(stack, { addresses: cluster.nodes.map(({ address }) => address) });
}
