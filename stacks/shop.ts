import { TerraformOutput, TerraformStack } from 'cdktf';
import { DockerPlatform, HaproxyPair, KafkaCluster, RabbitMqCluster, ValkeyReplication } from 'cdktf-brokers';
import { Construct } from 'constructs';

/** Configures the shop's stack. */
export interface ShopStackProps {
  readonly subnet: string;
}

/** RabbitMQ, Kafka and Valkey in one network, on the local Docker engine. */
export class ShopStack extends TerraformStack {
  public constructor(scope: Construct, id: string, { subnet }: ShopStackProps) {
    super(scope, id);

    // Network: groups get their addresses in the order of this file, so add new ones at the end.
    const platform = new DockerPlatform(this, 'docker', { subnet, networkName: id, removalPolicy: 'delete' });

    // Orders wait in a quorum queue.
    const rabbitmq = new RabbitMqCluster(this, 'rabbitmq', {
      platform,
      name: `${id}-rabbitmq`,
      memoryMiB: 1024,
    });
    const worker = rabbitmq.addUser('shop');
    const orders = rabbitmq.addExchange('orders', { type: 'fanout' }).grantProduce(worker);
    rabbitmq.addQueue('orders', { type: 'quorum' }).bindTo(orders).grantConsume(worker);

    // Events stay in a topic. Clients of Kafka reach each broker themselves.
    const kafka = new KafkaCluster(this, 'kafka', { platform, name: `${id}-kafka` });
    const reporter = kafka.addUser('shop');
    const events = kafka.addTopic('events', { partitions: 6 });
    events.grantProduce(reporter);
    events.grantConsume(reporter, { groups: ['reports'] });

    // Carts live in Valkey.
    const valkey = new ValkeyReplication(this, 'valkey', {
      platform,
      name: `${id}-valkey`,
    });
    const cashier = valkey.addUser('shop', { keys: ['cart:*'] });

    // Front end: one virtual IP leads to RabbitMQ and to Valkey's primary.
    const proxy = new HaproxyPair(this, 'proxy', {
      platform,
      name: `${id}-proxy`,
      listeners: [...rabbitmq.listeners(), ...valkey.listeners()],
    });

    // Outputs: each has a password.
    const logins = {
      amqp_uri: worker.connectionUri(proxy),
      kafka_properties: reporter.clientProperties(),
      valkey_uri: cashier.connectionUri(proxy),
    };
    for (const [name, value] of Object.entries(logins)) {
      new TerraformOutput(this, name, { value, sensitive: true, staticId: true });
    }
  }
}
