import { App, TerraformStack } from 'cdktf';
import { DockerPlatform, ImageNames, Images, ValkeyReplication } from '../../../lib';
import { Place } from './stack';

/** Settings that a test varies, for a platform with persistent data. */
export interface ProtectedSettings extends Place {
  readonly images: ImageNames;
  readonly deletionProtection: boolean;
  /** Suffixes of the cluster names. */
  readonly names: readonly string[];
  readonly network: string;
}

export function declare(app: App, settings: ProtectedSettings): void {
  const { prefix, subnet, deletionProtection } = settings;
  const stack = new TerraformStack(app, 'local');
  const platform = new DockerPlatform(stack, 'docker', {
    subnet,
    images: Images.onEngine(settings.images),
    networkName: `${prefix}-${settings.network}`,
    deletionProtection,
  });
  for (const name of settings.names)
    new ValkeyReplication(stack, name, { platform, name: `${prefix}-${name}`, memoryMiB: 128 });
}
