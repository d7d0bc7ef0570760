import { App } from 'cdktf';
import {
  AddDefinitionsOptions,
  Definitions,
  Images,
  PolicyOptions,
  QueueOptions,
  RabbitMqCluster,
  RabbitMqClusterProps,
  RabbitMqVersion,
  Warren,
  WarrenStore,
} from '../../../lib';
import { engineImages } from '../../../scripts/engine-images';
import { frugalImages } from '../support/test-images';
import { useMemoryDisks } from './memory-disks';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that the RabbitMQ tests vary. */
export interface CaseSettings extends Place {
  /** @default a cluster */
  readonly warren?: WarrenStore;
  /** @default the test image that uses less CPU */
  readonly image?: string;
  /** RabbitMQ release series of `image`. */
  readonly series?: string;
  readonly options?: Partial<
    Pick<
      RabbitMqClusterProps,
      'hosts' | 'memoryMiB' | 'diskFreeLimit' | 'extraLines' | 'closeListenersInMinority'
    >
  >;
  /** Definitions files in the deployment's folder. */
  readonly files?: Readonly<Record<string, AddDefinitionsOptions>>;
  /** If set, each volume is a tmpfs of this size. @default ordinary Docker volumes */
  readonly diskMiB?: number;
  readonly queues?: Readonly<Record<string, QueueOptions>>;
  readonly policies?: Readonly<Record<string, PolicyOptions>>;
}

export function declare(app: App, settings: CaseSettings): void {
  const {
    image = frugalImages().rabbitmq,
    series = engineImages().rabbitmqVersion,
    warren: store,
  } = settings;
  const { stack, platform } = dockerStack(app, settings, Images.onEngine({ rabbitmq: image }));
  const props = {
    platform,
    name: `${settings.prefix}-it`,
    version: RabbitMqVersion.of(series),
    memoryMiB: 1024,
    readyTimeoutSeconds: 600,
    ...settings.options,
  };
  const brokers =
    store === undefined
      ? new RabbitMqCluster(stack, 'rabbitmq', props)
      : new Warren(stack, 'rabbitmq', { ...props, store });
  for (const [path, options] of Object.entries({ ...settings.files }))
    brokers.addDefinitions(Definitions.fromFile(path), options);
  for (const [name, options] of Object.entries({ ...settings.queues })) brokers.addQueue(name, options);
  for (const [name, options] of Object.entries({ ...settings.policies })) brokers.addPolicy(name, options);
  useMemoryDisks(stack, settings.diskMiB);
  addOutputs(stack, {
    amqp_endpoint: brokers.endpoints.join(),
    management_urls: brokers.managementUrls,
    administrator_name: brokers.administratorName,
    administrator_password: brokers.administratorPassword.value,
  });
}
