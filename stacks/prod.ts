import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { RABBITMQ_ARCHITECTURES } from './architectures';
import { EcsSite } from './ecs-site';
import { serveKafka } from './kafka-site';
import { createProvider, keepState } from './provider';
import { rabbitMqProps, serveRabbitMq } from './rabbitmq-site';
import { serveRocketMq } from './rocketmq-site';
import { EnvironmentSettings, seriesOf } from './settings';

/** Brokers of one architecture on Alibaba Cloud ECS, with what the settings choose in front of them. */
export class ProdStack extends TerraformStack {
  public constructor(scope: Construct, id: string, settings: EnvironmentSettings) {
    super(scope, id);
    createProvider(this, 'alicloud', settings);
    keepState(this, settings);
    if (settings.architecture === 'rocketmq') {
      serveRocketMq(this, new EcsSite(this, settings, { name: id, software: { kind: 'rocketmq' } }));
      return;
    }
    if (settings.architecture === 'kafka') {
      serveKafka(this, new EcsSite(this, settings, { name: id, software: { kind: 'kafka' } }));
      return;
    }
    const { create } = RABBITMQ_ARCHITECTURES[settings.architecture];
    const site = new EcsSite(this, settings, {
      name: id,
      software: { kind: 'rabbitmq', series: seriesOf(settings) },
    });
    const { queues, quorumQueues } = settings;
    serveRabbitMq(site, create(this, 'rabbitmq', { ...rabbitMqProps(site), queues, quorumQueues }));
  }
}
