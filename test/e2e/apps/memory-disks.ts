import { Volume } from '@cdktf/provider-docker/lib/volume';
import { TerraformStack } from 'cdktf';

/** Makes every volume of `stack` a file system of this size in memory, which a test may fill. */
export function useMemoryDisks(stack: TerraformStack, sizeMiB: number | undefined): void {
  if (sizeMiB === undefined) return;
  for (const volume of stack.node.findAll()) {
    if (volume instanceof Volume)
      volume.driverOpts = { type: 'tmpfs', device: 'tmpfs', o: `size=${sizeMiB}m` };
  }
}
