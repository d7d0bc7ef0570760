import { EngineImages } from '../../scripts/engine-images';
import { Registry } from './machines/registry';

/**
 * The settings that an environment needs for simulated machines. All others are the same as for the cloud.
 */
export interface SimulatedSettings {
  readonly image: string;
  readonly os: string;
  readonly docker: string;
  readonly registry: string;
  readonly insecureRegistries: readonly string[];
  readonly images: Readonly<Record<'rabbitmq' | 'proxy', string>>;
  readonly imageSource: string;
}

/** Returns the settings that make machines pull the engine's images from `registry`. */
export function simulatedSettings(registry: Registry, { rabbitmq, proxy }: EngineImages): SimulatedSettings {
  return {
    // The machines actually run Debian, whose packages have the same names.
    image: 'ubuntu_24_04_x64_20G_alibase_20260828.vhd',
    os: 'ubuntu-24.04',
    docker: 'image',
    registry: `${registry.endpoint}/${registry.namespace}`,
    insecureRegistries: [registry.endpoint],
    images: { rabbitmq: lastPart(rabbitmq), proxy: lastPart(proxy) },
    // For the images that are not named above: Debian's builds need no public registry.
    imageSource: 'debian',
  };
}

/** `registry.example.com:5000/brokers/rabbitmq:4.3` → `rabbitmq:4.3`. */
function lastPart(image: string): string {
  return image.slice(image.lastIndexOf('/') + 1);
}
