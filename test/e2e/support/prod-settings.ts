import { EngineImages } from '../../../scripts/engine-images';
import { Registry, simulatedSettings } from '../../../simulator/lib';

/** Names of the five instances of `prodSettings`. */
export const BROKERS = [1, 2, 3].map((number) => `prod-rabbitmq-${number}`);
export const PROXIES = [1, 2].map((number) => `prod-rabbitmq-proxy-${number}`);

/** Keys of every cluster on simulated machines. */
export const SIMULATED_CLUSTER = {
  readyTimeoutSeconds: 600,
  memoryMiB: 1024,
  // Machines inherit the open file limit of the host's engine, which may be 20,000.
  openFiles: 16_384,
};

/** The settings of an environment with one RabbitMQ cluster. */
export interface ProdSettings {
  readonly clusters: { readonly rabbitmq: { readonly hosts?: number; readonly [key: string]: unknown } };
}

/** The settings beside `clusters` for simulated machines, with Docker preinstalled in the machine image. */
export function sharedSettings(registry: Registry, images: EngineImages, cidr: string): object {
  return {
    ...simulatedSettings(registry, images),
    region: 'cn-hangzhou',
    zones: ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'],
    cidr,
    instanceType: 'ecs.g8i.large',
    clients: ['10.0.0.0/8'],
    deletionProtection: false,
  };
}

/**
 * Settings of an environment on simulated machines: three brokers behind two proxies.
 * @param keys changes to the cluster's entry
 */
export function prodSettings(
  registry: Registry,
  images: EngineImages,
  cidr: string,
  keys: object = {},
): ProdSettings {
  const rabbitmq = {
    product: 'rabbitmq',
    slot: 1,
    frontEnd: 'haproxy-keepalived',
    queues: { orders: {} },
    ...SIMULATED_CLUSTER,
    ...keys,
  };
  return { ...sharedSettings(registry, images, cidr), clusters: { rabbitmq } };
}
