import { EngineImages } from '../../../scripts/engine-images';
import { Registry, simulatedSettings } from '../../../simulator/lib';

/** Names of the five instances of `prodSettings`. */
export const BROKERS = [1, 2, 3].map((number) => `prod-rabbitmq-${number}`);
export const PROXIES = [1, 2].map((number) => `prod-proxy-${number}`);

/**
 * Settings of an environment on simulated machines: three brokers behind two proxies, with Docker
 * preinstalled in the machine image.
 */
export function prodSettings(registry: Registry, images: EngineImages, cidr: string): object {
  return {
    ...simulatedSettings(registry, images),
    region: 'cn-hangzhou',
    zones: ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'],
    cidr,
    instanceType: 'ecs.g8i.large',
    frontEnd: 'haproxy-keepalived',
    clients: ['10.0.0.0/8'],
    queues: ['orders'],
    readyTimeoutSeconds: 600,
    memoryMiB: 1024,
    deletionProtection: false,
  };
}
