import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { RABBITMQ_ARCHITECTURES } from './architectures';
import { EcsSite } from './ecs-site';
import { serveKafka } from './kafka-site';
import { ProductName } from './products';
import { createProvider, keepState } from './provider';
import { rabbitMqProps, serveRabbitMq } from './rabbitmq-site';
import { serveRocketMq } from './rocketmq-site';
import { EnvironmentSettings, isRabbitMq, seriesOf } from './settings';
import { serveValkey } from './valkey-site';
import { serveZooKeeper } from './zookeeper-site';

const SERVE: Readonly<Record<ProductName, (scope: Construct, site: EcsSite) => void>> = {
  rocketmq: serveRocketMq,
  kafka: serveKafka,
  zookeeper: serveZooKeeper,
  valkey: serveValkey,
};

/** Brokers of one architecture on Alibaba Cloud ECS, with what the settings choose in front of them. */
export class ProdStack extends TerraformStack {
  public constructor(scope: Construct, id: string, settings: EnvironmentSettings) {
    super(scope, id);
    createProvider(this, 'alicloud', settings);
    keepState(this, settings);
    const { architecture } = settings;
    if (!isRabbitMq(architecture)) {
      SERVE[architecture](this, new EcsSite(this, settings, { name: id, software: { kind: architecture } }));
      return;
    }
    const { create } = RABBITMQ_ARCHITECTURES[architecture];
    const site = new EcsSite(this, settings, {
      name: id,
      software: { kind: 'rabbitmq', series: seriesOf(settings) },
    });
    const { queues, quorumQueues } = settings;
    serveRabbitMq(site, create(this, 'rabbitmq', { ...rabbitMqProps(site), queues, quorumQueues }));
  }
}
