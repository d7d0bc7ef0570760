import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { ValidationError } from '../core/model/errors';
import { RABBITMQ_ARCHITECTURES } from './architectures/index';
import { buildClusters } from './clusters';
import { EcsSite } from './ecs-site';
import { Environment } from './environments';
import { serveKafka } from './kafka-site';
import { buildLinkedSites } from './linked-sites';
import { addBackup } from './backup-site';
import { addMonitoring } from './monitoring-site';
import { ProductName } from './products';
import { createProvider, keepState } from './provider';
import { rabbitMqProps, serveRabbitMq } from './rabbitmq-site';
import { serveRocketMq } from './rocketmq-site';
import { ServerSite } from './server-site';
import { isRabbitMq } from './settings';
import { EnvironmentSettings } from './settings-schema';
import { Site } from './site';
import { SitesSettings } from './site-settings';
import { serveValkey } from './valkey-site';
import { serveZooKeeper } from './zookeeper-site';

const SERVE: Readonly<Record<ProductName, (scope: Construct, site: Site) => void>> = {
  rocketmq: serveRocketMq,
  kafka: serveKafka,
  zookeeper: serveZooKeeper,
  valkey: serveValkey,
};

/** Runs whatever the settings of an environment ask for, on Alibaba Cloud ECS or on its `machines`. */
export class EnvironmentStack extends TerraformStack {
  public constructor(scope: Construct, id: string, settings: EnvironmentSettings | SitesSettings) {
    super(scope, id);
    buildEnvironment(this, settings);
  }
}

/**
 * Adds the stack of an environment under its name.
 * @param Stack takes the place of `EnvironmentStack` for an environment of one network
 * @throws ValidationError with the environment's file, for settings that a construct refuses
 */
export function addEnvironment(
  scope: Construct,
  environment: Environment,
  Stack: new (
    scope: Construct,
    id: string,
    settings: EnvironmentSettings,
  ) => TerraformStack = EnvironmentStack,
): TerraformStack {
  const { name, source } = environment;
  try {
    return 'sites' in environment
      ? new EnvironmentStack(scope, name, environment.sites)
      : new Stack(scope, name, environment.settings);
  } catch (error) {
    throw error instanceof ValidationError ? new ValidationError(source, error.message) : error;
  }
}

/** Builds an environment in an empty stack. The stack's id begins all names in the cloud. */
export function buildEnvironment(stack: TerraformStack, settings: EnvironmentSettings | SitesSettings): void {
  if ('sites' in settings) {
    buildLinkedSites(stack, settings);
    return;
  }
  if (settings.machines === undefined) createProvider(stack, 'alicloud', settings);
  keepState(stack, settings);
  if (settings.clusters === undefined) buildCluster(stack, settings);
  else buildClusters(stack, settings);
}

function buildCluster(stack: TerraformStack, settings: EnvironmentSettings): void {
  const { architecture, queues, quorumQueues } = settings;
  const site = ServerSite.of(stack, settings) ?? EcsSite.alone(stack, settings, stack.node.id);
  if (isRabbitMq(architecture)) {
    const { create } = RABBITMQ_ARCHITECTURES[architecture];
    serveRabbitMq(site, create(stack, 'rabbitmq', { ...rabbitMqProps(site), queues, quorumQueues }));
  } else SERVE[architecture](stack, site);
  addBackup(stack, site.beside('backup'), stack.node.findAll());
  addMonitoring(stack, site.beside('monitoring'), stack.node.findAll());
}
