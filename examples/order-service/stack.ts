// The brokers of an order service: a queue of orders, a queue for each retry delay, and one for orders that
// keep failing. Each program gets a user that may do its own work and nothing else.
import { TerraformOutput, TerraformStack } from 'cdktf';
import {
  DockerPlatform,
  HaproxyListener,
  HaproxyPair,
  type IImageSource,
  RabbitMqCluster,
} from 'cdktf-brokers';
import { Construct } from 'constructs';
import { RETRIES_SECONDS } from './retries';

export interface OrderServiceProps {
  readonly images: IImageSource;
  /** A range that no other Docker network uses. */
  readonly subnet: string;
  /** Prefix of the container names. @default 'orders' */
  readonly name?: string;
  /** @default 3 */
  readonly hosts?: number;
}

export class OrderServiceStack extends TerraformStack {
  public readonly cluster: RabbitMqCluster;

  public constructor(
    scope: Construct,
    id: string,
    { images, subnet, name = 'orders', hosts = 3 }: OrderServiceProps,
  ) {
    super(scope, id);
    const platform = new DockerPlatform(this, 'docker', {
      images,
      subnet,
      networkName: `${name}-network`,
      removalPolicy: 'delete',
    });
    this.cluster = new RabbitMqCluster(this, `${name}-rabbitmq`, {
      platform,
      hosts,
    });
    const front = new HaproxyPair(this, `${name}-front`, {
      platform,
      listeners: [HaproxyListener.amqp(this.cluster)],
    });

    const shop = this.cluster.addUser('shop');
    const service = this.cluster.addUser('order-service');
    const support = this.cluster.addUser('support');

    const vhost = this.cluster.addVhost('shop');
    const events = vhost.addExchange('events', { type: 'topic' }).grantProduce(shop);
    const parked = vhost.addQueue('orders.parked').grantConsume(support);
    const orders = vhost
      .addQueue('orders')
      .bindTo(events, 'order.*')
      .deadLetterTo(parked)
      .grantConsume(service);

    // Nobody consumes these queues. A message expires there, and returns as a dead letter.
    const retry = vhost.addExchange('orders.retry').grantProduce(service);
    for (const seconds of RETRIES_SECONDS) {
      vhost
        .addQueue(`orders.retry.${seconds}s`, { messageTtlMilliseconds: seconds * 1000 })
        .bindTo(retry, `${seconds}s`)
        .deadLetterTo(orders);
    }

    for (const [output, user] of Object.entries({
      shop_uri: shop,
      service_uri: service,
      support_uri: support,
    }))
      new TerraformOutput(this, output, {
        value: user.connectionUri(front),
        sensitive: true,
        staticId: true,
      });
  }
}
